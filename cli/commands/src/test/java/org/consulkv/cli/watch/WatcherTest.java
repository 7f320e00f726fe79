package org.consulkv.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.ScriptedClock;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.watch.HttpHandler;
import org.consulkv.watch.WatchQuery;
import org.consulkv.watch.WatchResult;
import org.consulkv.watch.WatchSpec;
import org.consulkv.watch.Watcher;
import org.consulkv.watch.Watcher.WatchHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatcherTest {
  private static final String W1 = entry("MQ==", 5);
  private static final String W2 = entry("Mg==", 6);

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);
  private final List<String> seen = new ArrayList<>();
  private final List<Duration> pauses = new ArrayList<>();

  private static String entry(String value, int index) {
    return "[{\"LockIndex\":0,\"Key\":\"w\",\"Flags\":0,\"Value\":\""
        + value
        + "\",\"CreateIndex\":5,\"ModifyIndex\":"
        + index
        + "}]";
  }

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void printsTheStateOnceWithoutAProgram() {
    agent.on("GET /v1/agent/services", 200, "{}").on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5");
    assertThat(shell.run("watch", "-type=key", "-key=w")).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            {
                "Key": "w",
                "CreateIndex": 5,
                "ModifyIndex": 5,
                "LockIndex": 0,
                "Flags": 0,
                "Value": "MQ==",
                "Session": ""
            }
            """);
  }

  @Test
  void runsAProgramWithTheStateOnItsInput(@TempDir Path folder) throws IOException {
    agent.on("GET /v1/agent/services", 200, "{}").on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5");
    Path file = folder.resolve("seen");
    String program = "cat >" + file + "; echo $CONSUL_INDEX >>" + file + "; exit 3";
    assertThat(shell.run("watch", "-type=key", "-key=w", program)).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("Error executing handler: exit status 3\n");
    assertThat(Files.readString(file)).startsWith("{\"Key\":\"w\",").endsWith("}\n5\n");
  }

  @Test
  void callsItsHandlerOnceForEachChange() throws InterruptedException {
    agent
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5")
        .on("GET /v1/kv/w?index=5&wait=5000ms", 200, W1, "X-Consul-Index: 5")
        .on("GET /v1/kv/w?index=5", 200, W1, "X-Consul-Index: 6")
        .on("GET /v1/kv/w?index=6&wait=5000ms", 200, W2, "X-Consul-Index: 7");
    watch(2);
    assertThat(seen).containsExactly("5 MQ==", "7 Mg==");
  }

  @Test
  void reportsAnotherResultWithTheSameIndex() throws InterruptedException {
    agent
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5")
        .on("GET /v1/kv/w?index=5&wait=5000ms", 200, W2, "X-Consul-Index: 5")
        .on("GET /v1/kv/w?index=5&wait=5000ms", 200, W2, "X-Consul-Index: 6");
    watch(2);
    assertThat(seen).containsExactly("5 MQ==", "5 Mg==");
  }

  @Test
  void waitsLongOnlyAfterAShortWaitHasConfirmedTheIndex() throws InterruptedException {
    agent
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 9")
        .on("GET /v1/kv/w?index=9&wait=5000ms", 200, W1, "X-Consul-Index: 9")
        .on("GET /v1/kv/w?index=9", 200, W1, "X-Consul-Index: 9")
        .on("GET /v1/kv/w?index=9&wait=5000ms", 200, W2, "X-Consul-Index: 3");
    watch(2);
    assertThat(seen).containsExactly("9 MQ==", "3 Mg==");
  }

  @Test
  void startsOverWhenTheIndexDecreases() throws InterruptedException {
    agent
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 9")
        .on("GET /v1/kv/w?index=9&wait=5000ms", 200, W1, "X-Consul-Index: 3")
        .on("GET /v1/kv/w", 200, W2, "X-Consul-Index: 4");
    watch(2);
    assertThat(seen).containsExactly("9 MQ==", "4 Mg==");
  }

  @Test
  void increasesTheDelayWithEachFailure() throws InterruptedException {
    agent
        .on("GET /v1/kv/w", 500, "no leader")
        .on("GET /v1/kv/w", 500, "no leader")
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5");
    watch(1);
    assertThat(seen)
        .containsExactly(
            "[ERR] consul.watch: Watch (type: key) errored: Unexpected response code: 500 (no"
                + " leader), retry in 5s",
            "[ERR] consul.watch: Watch (type: key) errored: Unexpected response code: 500 (no"
                + " leader), retry in 20s",
            "5 MQ==");
    assertThat(pauses).containsExactly(Duration.ofSeconds(5), Duration.ofSeconds(20));
  }

  @Test
  void sendsTheLatestResultAgainUntilTheWebhookAcceptsIt() throws InterruptedException {
    agent
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5")
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5")
        .on("GET /v1/kv/w", 200, W2, "X-Consul-Index: 6");

    assertThat(posted("key", 500, 503, 200))
        .satisfiesExactly(
            body -> assertThat(body).contains("MQ=="),
            body -> assertThat(body).contains("MQ=="),
            body -> assertThat(body).contains("Mg=="));
    assertThat(pauses).containsExactly(Duration.ofSeconds(1), Duration.ofSeconds(2));
  }

  @Test
  void sendsOnlyTheEventsAgainThatTheWebhookHasMissed() throws InterruptedException {
    String first = "{\"ID\":\"00000000-0000-0000-0000-000000000001\",\"Name\":\"one\"}";
    String both = "[" + first + "," + first.replace("1", "2").replace("one", "two") + "]";
    agent
        .on("GET /v1/event/list", 200, "[" + first + "]", "X-Consul-Index: 1")
        .on("GET /v1/event/list?index=1", 200, both, "X-Consul-Index: 2")
        .on("GET /v1/event/list", 200, both, "X-Consul-Index: 2");

    assertThat(posted("event", 200, 502, 200).getLast()).contains("two").doesNotContain("one");
  }

  @Test
  void doesNotRepeatAResultThatTheWebhookHasRejected() throws InterruptedException {
    agent
        .on("GET /v1/kv/w", 200, W1, "X-Consul-Index: 5")
        .on("GET /v1/kv/w?index=5&wait=5000ms", 200, W2, "X-Consul-Index: 6");

    assertThat(posted("key", 400, 200).getLast()).contains("Mg==");
    assertThat(pauses).isEmpty();
  }

  /// Watches until a webhook has answered with these statuses, and returns its requests.
  private List<String> posted(String type, int... statuses) throws InterruptedException {
    try (var webhook = new FakeAgent()) {
      for (int status : statuses) {
        webhook.on("POST /hook", status, "");
      }
      var requests = Client.requestsTo("http://" + webhook.address() + "/hook", "POST", true);
      var http = new HttpHandler(requests, Map.of(), Duration.ofSeconds(10), seen::add);
      String key = type.equals("key") ? "w" : "";
      var spec =
          new WatchSpec(type, key, "", "", "", List.of(), false, "", "", "", "", false, false);
      WatchHandler counting =
          new WatchHandler() {
            @Override
            public boolean handle(String cursor, WatchResult result) {
              return http.handle(cursor, result) && webhook.requests().size() < statuses.length;
            }

            @Override
            public Optional<Duration> retryAfter() {
              return http.retryAfter();
            }
          };
      new Watcher(new Client(ClientConfig.of(agent.address())), WatchQuery.of(spec), counting)
          .run(new ScriptedClock(pauses::add), line -> fail(line));
      return webhook.requests();
    }
  }

  /// Watches the key until the handler was called `calls` times.
  private void watch(int calls) throws InterruptedException {
    int[] left = {calls};
    WatchHandler handler =
        (index, value) -> {
          String json = JsonWriter.compact(value.value());
          int start = json.indexOf("\"Value\":\"") + 9;
          seen.add(index + " " + json.substring(start, json.indexOf('"', start)));
          left[0]--;
          return left[0] > 0;
        };
    watch(
        new WatchSpec("key", "w", "", "", "", List.of(), false, "", "", "", "", false, false),
        handler);
  }

  private void watch(WatchSpec spec, WatchHandler handler) throws InterruptedException {
    new Watcher(new Client(ClientConfig.of(agent.address())), WatchQuery.of(spec), handler)
        .run(new ScriptedClock(pauses::add), seen::add);
  }

  @Test
  void sendsChangesToAUrl(@TempDir Path folder) throws IOException {
    var result = new WatchResult(folder);
    result.write("null\n");
    agent.on("POST /hook?x=1", 200, "");
    new HttpHandler(
            Client.requestsTo("http://" + agent.address() + "/hook?x=1", "POST", true),
            Map.of("X-Team", List.of("a")),
            Duration.ofSeconds(10),
            seen::add)
        .handle("7", result);
    assertThat(agent.requests()).containsExactly("POST /hook?x=1 null\n");
    assertThat(agent.lastHead()).contains("X-Consul-Index: 7\r\n").contains("X-Team: a\r\n");
    assertThat(seen).isEmpty();
  }

  @Test
  void removesOnlyTheWhiteSpaceBetweenValues() throws InterruptedException {
    String pretty = "{\n  \"a \\\" b\\\\\": [\n    \"\u00e4 c\"\n  ]\n}\n";
    agent.on("GET /v1/catalog/services", 200, pretty, "X-Consul-Index: 5");

    watch(
        new WatchSpec("services", "", "", "", "", List.of(), false, "", "", "", "", false, false),
        (_, result) -> !seen.add(text(result)));

    assertThat(seen).containsExactly("{\"a \\\" b\\\\\":[\"\u00e4 c\"]}\n");
  }

  @Test
  void comparesAndPassesResultsThatAreInAFile() throws InterruptedException {
    String value = "A".repeat(300_000);
    agent
        .on("GET /v1/kv/w", 200, entry("A" + value, 5), "X-Consul-Index: 5")
        .on("GET /v1/kv/w?index=5&wait=5000ms", 200, entry("A" + value, 5), "X-Consul-Index: 6")
        .on("GET /v1/kv/w?index=6&wait=5000ms", 200, entry("B" + value, 5), "X-Consul-Index: 7");

    watch(2);

    assertThat(seen).containsExactly("5 A" + value, "7 B" + value);
  }

  private static String text(WatchResult result) {
    try {
      return new String(result.open().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void passesOnlyNewEventsToTheHandler() throws InterruptedException {
    String first = event("00000000-0000-0000-0000-000000000009");
    String second = event("00000000-0000-0000-0000-000000000003");
    agent
        .on("GET /v1/event/list?name=e", 200, "[" + first + "]", "X-Consul-Index: 9")
        .on(
            "GET /v1/event/list?index=9&name=e",
            200,
            "[" + first + "," + second + "]",
            "X-Consul-Index: 3")
        .on("GET /v1/event/list?index=3&name=e", 200, "[" + second + "]", "X-Consul-Index: 3")
        .on("GET /v1/event/list?index=3&name=e", 500, "");
    WatchSpec events =
        new WatchSpec("event", "", "", "", "", List.of(), false, "", "e", "", "", false, false);
    int[] left = {2};
    watch(
        events,
        (cursor, value) -> {
          seen.add(cursor + " " + JsonWriter.compact(value.value()));
          left[0]--;
          return left[0] > 0;
        });
    assertThat(seen).containsExactly("9 [" + first + "]", "3 [" + second + "]");
  }

  private static String event(String id) {
    return "{\"ID\":\"" + id + "\",\"Name\":\"e\"}";
  }

  @Test
  void usesTheHashToWatchAServiceOfTheAgent() throws InterruptedException {
    agent
        .on("GET /v1/agent/service/web", 200, "{\"Port\":1}", "X-Consul-ContentHash: ff")
        .on("GET /v1/agent/service/web?hash=ff", 200, "{\"Port\":2}", "X-Consul-ContentHash: 0a");
    WatchSpec service =
        new WatchSpec(
            "agent_service", "", "", "", "web", List.of(), false, "", "", "", "", false, false);
    watch(
        service,
        (cursor, value) -> {
          seen.add(cursor + " " + JsonWriter.compact(value.value()));
          return seen.size() < 2;
        });
    assertThat(seen).containsExactly("ff {\"Port\":1}", "0a {\"Port\":2}");
  }

  @Test
  void refusesAWatchOfALeafWithoutAService() {
    assertThat(shell.run("watch", "-type=connect_leaf")).isEqualTo(1);
    assertThat(shell.err()).contains("a single service");
  }

  @Test
  void refusesAWatchWithoutASubject() {
    assertThat(shell.run("watch", "-type=key")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Must specify a single key to watch\n");
    assertThat(shell.run("watch", "-type=nosuch")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Unsupported watch type: nosuch\n");
    assertThat(shell.run("watch")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Watch type must be specified\n\nUsage: consul watch");
  }
}
