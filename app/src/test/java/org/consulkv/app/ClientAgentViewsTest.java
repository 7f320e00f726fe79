package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@ProcessTier
class ClientAgentViewsTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";
  private static final String READER = "5a1e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a22";
  private static final String RULES =
      "service \\\"web\\\" { policy = \\\"read\\\" } node \\\"n1\\\" { policy = \\\"read\\\" }"
          + " key_prefix \\\"app/public/\\\" { policy = \\\"read\\\" }";

  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // set before each test
  private TestAgent server;

  @SuppressWarnings("NullAway.Init")
  private TestCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private TestAgent client;

  @BeforeEach
  void start() throws IOException {
    String acl =
        "acl { enabled = true default_policy = \"deny\" tokens { initial_management = \"%s\" } }\n"
            .formatted(ROOT);
    String audit =
        "audit { enabled = true include_reads = true sink \"s\" { path = \"%s/\" delivery_guarantee = \"enforced\" } }"
            .formatted(folder.resolve("audit"));
    server = new TestAgent(acl + audit);
    cluster = new TestCluster(folder);
    client =
        cluster.start(
            "c1",
            acl + TestAgent.TELEMETRY + "\nretry_join = [\"127.0.0.1:" + server.lanPort + "\"]");
    Await.until(() -> client.get("/v1/acl/token/self?token=" + ROOT).startsWith("200"));
    write("acl/policy", "{\"Name\":\"reader\",\"Rules\":\"" + RULES + "\"}");
    write(
        "acl/token",
        "{\"AccessorID\":\"%1$s\",\"SecretID\":\"%2$s\",\"Policies\":[{\"Name\":\"reader\"}]}"
            .formatted(READER.replace("5a1e", "6a1e"), READER));
    register("n1", "passing");
    register("n2", "passing");
    register("n3", "critical");
    write("kv/app/public/a", "1");
    write("kv/app/secret", "2");
  }

  @AfterEach
  void stop() throws IOException {
    http.shutdownNow();
    cluster.close();
    server.close();
  }

  private void write(String path, String body) {
    assertThat(server.put("/v1/" + path + "?token=" + ROOT, body)).startsWith("200");
  }

  private void register(String node, String status) {
    write(
        "catalog/register",
        """
        {"Node": "%1$s", "Address": "10.0.0.1", "NodeMeta": {"rack": "%1$s"},
         "Service": {"Service": "web", "Tags": ["%1$s"]},
         "Check": {"Name": "alive", "ServiceID": "web", "Status": "%2$s"}}
        """
            .formatted(node, status));
  }

  private CompletableFuture<HttpResponse<String>> send(TestAgent to, String target, String token) {
    return http.sendAsync(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.port + "/v1/" + target))
            .header("X-Consul-Token", token)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /// The parts of a response that must not depend on the agent.
  private String answer(TestAgent from, String target, String token) {
    HttpResponse<String> response = send(from, target, token).join();
    Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
    headers.keySet().removeAll(Set.of("date", "x-cache", "age", "x-consul-request-id"));
    headers.remove("content-length"); // the server indents, because it runs with -dev
    return response.statusCode() + " " + headers + " " + response.body().replaceAll("\\s", "");
  }

  @Test
  void everyWayOfReadingNamesTheSameTimelineUntilARestore() throws Exception {
    String before = timeline(server, "kv/app/?recurse");
    assertThat(before).isNotEmpty();
    assertTimeline(before);
    assertThat(answer(server, "kv/app/?recurse", ROOT)).doesNotContain("timeline");
    assertThat(answer(client, "kv/app/?recurse&index=1", ROOT)).doesNotContain("timeline");

    var snapshots =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port + "/v1/snapshot"))
            .header("X-Consul-Token", ROOT);
    byte[] saved = http.send(snapshots.build(), HttpResponse.BodyHandlers.ofByteArray()).body();
    HttpRequest restore = snapshots.PUT(HttpRequest.BodyPublishers.ofByteArray(saved)).build();
    assertThat(http.send(restore, HttpResponse.BodyHandlers.discarding()).statusCode())
        .isEqualTo(200);

    String after = timeline(server, "kv/app/?recurse");
    assertThat(after).isNotEmpty().isNotEqualTo(before);
    assertTimeline(after);
  }

  private void assertTimeline(String expected) {
    for (String read : List.of("kv/app/?recurse", "health/service/web?leader")) {
      for (String wait : List.of("", "&index=1", "&index=99999&wait=10ms")) {
        assertThat(timeline(server, read + wait)).as(read + wait).isEqualTo(expected);
        assertThat(timeline(client, read + wait)).as(read + wait).isEqualTo(expected);
      }
    }
  }

  private String timeline(TestAgent from, String target) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + from.port + "/v1/" + target))
            .header("X-Consul-Token", ROOT)
            .header("X-Consul-Timeline", "true")
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .join()
        .headers()
        .firstValue("X-Consul-Timeline")
        .orElse("");
  }

  @Test
  void answersAsAServerDoes() {
    for (String read :
        List.of(
            "health/service/web?",
            "health/service/WEB?tag=n1&pretty&",
            "health/service/web?passing&",
            "health/service/web?node-meta=rack:n2&",
            "health/service/web?filter=Node.Node+!%3D+n1&",
            "health/service/web?filter=Nonsense&",
            "health/service/web?passing=maybe&",
            "health/service/web?near=n1&",
            "health/service/missing?",
            "catalog/service/web?",
            "kv/app/?recurse&",
            "kv/app/?keys&",
            "kv/?",
            "kv/app/secret?",
            "kv/app/public/a?raw&",
            "kv/missing?")) {
      for (String mode :
          List.of("index=1", "stale", "cached", "max_stale=1ms", "index=999&wait=1ms")) {
        for (String token : List.of(ROOT, READER, "unknown")) {
          assertThat(answer(client, read + mode, token))
              .as("%s%s with token %s", read, mode, token)
              .isEqualTo(answer(server, read + mode, token));
        }
      }
    }
    assertThat(client.agent.views().size()).isGreaterThan(8);
  }

  @Test
  void wakesWatchersAndDeniesThemWhenTheirTokenIsDeleted() throws IOException {
    String watch = "health/service/web?index=" + index("health/service/web?stale");
    List<CompletableFuture<HttpResponse<String>>> watchers =
        Stream.generate(() -> send(client, watch, READER)).limit(5).toList();
    Await.until(() -> client.metric("rpc_queries_blocking") == watchers.size());

    register("n1", "warning");
    assertThat(watchers).allMatch(watcher -> watcher.join().body().contains("warning"));

    CompletableFuture<HttpResponse<String>> last =
        send(client, "health/service/web?index=" + index("health/service/web?stale"), READER);
    server.answer(
        "DELETE", "/v1/acl/token/" + READER.replace("5a1e", "6a1e") + "?token=" + ROOT, "");
    assertThat(last.join().statusCode()).isEqualTo(403);
    assertThat(send(client, "health/service/web?cached", READER).join().statusCode())
        .isEqualTo(403);
    try (Stream<Path> files = Files.list(folder.resolve("audit"))) {
      assertThat(Files.readAllLines(files.findFirst().orElseThrow()))
          .anyMatch(line ->
              line.contains("view.changes")
                  && line.contains("service:web")
                  && line.contains("6a1e8a52"));
    }
  }

  private String index(String target) {
    return send(client, target, READER).join().headers().firstValue("X-Consul-Index").orElseThrow();
  }

  @Test
  void answersWithThePassingKeysOfAServer() {
    for (String binding : List.of("public/up n1", "public/down n3", "hidden n2")) {
      String target = "/v1/kv/app/" + binding.replace(" ", "?check=") + "/alive&token=" + ROOT;
      assertThat(server.put(target, "x")).isEqualTo("200 true");
    }
    for (String read :
        List.of(
            "app/?recurse",
            "app/?keys",
            "app/public/?recurse",
            "app/public/up?raw",
            "app/public/down?",
            "app/hidden?",
            "none/?recurse",
            "?keys")) {
      for (String mode : List.of("index=1", "stale", "cached", "index=999&wait=1ms")) {
        for (String token : List.of(ROOT, READER, "unknown")) {
          String target = "kv/" + read + "&passing&" + mode;
          assertThat(answer(client, target, token))
              .as("%s with token %s", target, token)
              .isEqualTo(answer(server, target, token));
        }
      }
    }
    assertThat(client.agent.views().size()).isGreaterThan(10);
    String passing = "kv/app/?recurse&passing&";
    var watcher = send(client, passing + "index=" + index(passing), READER);

    register("n3", "passing");

    assertThat(watcher.join().body()).contains("public/up", "public/down").doesNotContain("hidden");
  }

  @Test
  void showsAWriteThroughTheAgentToItsNextCachedRead() {
    for (int port = 1; port < 30; port++) {
      client.put(
          "/v1/catalog/register?token=" + ROOT,
          "{\"Node\":\"n1\",\"Address\":\"10.0.0.1\",\"Service\":{\"Service\":\"web\",\"Port\":"
              + port
              + "}}");

      assertThat(client.get("/v1/health/service/web?cached&token=" + ROOT))
          .contains("\"Port\":" + port + ",");
    }
  }
}
