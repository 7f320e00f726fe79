package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;
import static org.consulkv.http.StreamClient.NDJSON;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.server.engine.peer.Backups;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class KvPurgeTest {
  private static final String SECRET = "former-secret";
  private static final String ENCODED = "Zm9ybWVyLXNlY3JldA==";

  private final RunningApi api = RunningApi.secured();

  @AfterEach
  void close() {
    api.close();
  }

  private Answer send(String method, String path, String body) {
    return api.send(MANAGEMENT, method, "/v1/" + path, body);
  }

  private void enableHistory() {
    var retention = new HistoryRetention(Duration.ofDays(1), 10, 1 << 20);
    api.server.writes().propose(new HistoryCommand.Configure(retention, 1)).join();
  }

  private StreamClient streamAfter(long index) throws IOException {
    return new StreamClient(
        api.client(), "/v1/kv/app/?recurse&token=" + MANAGEMENT + "&index=" + index, NDJSON);
  }

  @ParameterizedTest
  @CsvSource({"true,PUT", "true,DELETE", "false,PUT", "false,DELETE"})
  void removesFormerValuesFromStreamsAndSnapshots(boolean history, String method)
      throws IOException {
    if (history) {
      enableHistory();
    }
    long start = api.index();
    send("PUT", "kv/app/pw", SECRET);
    send(method, "kv/app/pw", "current");
    long replaced = api.index();
    send("PUT", "kv/app/other", "");
    try (StreamClient before = streamAfter(start)) {
      assertThat(before.next("put").path("Value").asString()).isEqualTo(ENCODED);
    }

    assertThat(send("PUT", "kv-purge/app/pw", "").text()).isEqualToIgnoringWhitespace("true");

    try (StreamClient behind = streamAfter(start);
        StreamClient current = streamAfter(replaced)) {
      assertThat(behind.nextState()).contains("app/other");
      assertThat(current.next("put").path("Key").asString()).isEqualTo("app/other");
    }
    var image = new ByteArrayOutputStream();
    api.store.capture().writeTo(image);
    assertThat(image.toString(ISO_8859_1)).contains("app/other").doesNotContain(SECRET);
    assertThat(send("GET", "kv/app/pw?raw", "").text())
        .isEqualTo(method.equals("PUT") ? "current" : "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT", "DELETE"})
  void refusesReadsAndRollbacksThatNeedThePurgedValues(String method) {
    enableHistory();
    String neighbour = api.token("key_prefix \"app/pw2\" { policy = \"read\" }");
    send("PUT", "kv/app/pw2", "kept");
    send("PUT", "kv/app/pw", SECRET);
    String at = "at=" + api.index();
    send(method, "kv/app/pw", "current");
    long replaced = api.index();
    send("PUT", "kv/app/pw2", "changed");
    send("PUT", "kv-purge/app/pw", "");

    assertThat(send("GET", "kv-history/app/pw", "").text()).doesNotContain(ENCODED);
    for (String target : List.of("app/pw?", "app/?recurse&", "?recurse&")) {
      assertThat(send("GET", "kv/" + target + at, "").status()).isEqualTo(410);
      assertThat(
              send("PUT", "kv-rollback/" + target + at + (target.startsWith("?") ? "&all" : ""), "")
                  .status())
          .isEqualTo(410);
    }
    assertThat(send("GET", "kv/app/pw2?raw&" + at, "").text()).isEqualTo("kept");
    assertThat(api.send(neighbour, "GET", "/v1/kv/app/?keys&" + at, "").text())
        .isEqualToIgnoringWhitespace("[\"app/pw2\"]");
    assertThat(send("PUT", "kv-rollback/app/?recurse&at=" + replaced, "").text())
        .isEqualToIgnoringWhitespace("{\"Written\":1,\"Deleted\":0}");
  }

  @ParameterizedTest
  @CsvSource({"PUT,true", "PUT,false", "DELETE,true", "DELETE,false"})
  void namesAPointThatWorks(String method, boolean changesLater) {
    enableHistory();
    send("PUT", "kv/app/other", "kept");
    send("PUT", "kv/app/pw", SECRET);
    long purged = api.index();
    send(method, "kv/app/pw", "current");
    long replaced = api.index();
    send("PUT", "kv-purge/app/pw", "");
    if (changesLater) {
      send("PUT", "kv/app/pw", "later");
    }

    for (String target : List.of("app/pw?", "app/?recurse&")) {
      for (String request : List.of("GET kv/", "GET kv-rollback/", "PUT kv-rollback/")) {
        String verb = request.substring(0, 3);
        String path = request.substring(4) + target + "at=";
        String error = send(verb, path + purged, "").text();
        Matcher point = Pattern.compile("point is index (\\d+) \\((\\S+)\\)").matcher(error);
        assertThat(point.find()).as(error).isTrue();
        assertThat(point.group(1)).isEqualTo(Long.toString(replaced));
        assertThat(send(verb, path + point.group(2), "").status()).isIn(200, 404);
        assertThat(send(verb, path + point.group(1), "").status()).isIn(200, 404);
      }
    }
  }

  @Test
  void namesNoPointThatRevealsAPurgedKey() {
    enableHistory();
    send("PUT", "kv/app/pw", SECRET);
    send("DELETE", "kv/app/pw", "");
    send("PUT", "kv-purge/app/pw", "");
    String reader = api.token("key_prefix \"app/\" { policy = \"read\" }");

    assertThat(api.send(reader, "GET", "/v1/kv/app/pw?at=1", "").text())
        .contains("earliest possible point")
        .isEqualTo(api.send(reader, "GET", "/v1/kv/app/no?at=1", "").text());
  }

  @Test
  void reportsAMisspelledKeyButNotARepeatedPurge() {
    enableHistory();
    send("PUT", "kv/app/pw", SECRET);
    send("DELETE", "kv/app/?recurse", "");

    for (String key : List.of("app/pw", "app/pw", "app/wp")) {
      assertThat(send("PUT", "kv-purge/" + key + "?details", "").text())
          .containsIgnoringWhitespaces("\"UnknownKey\":" + key.equals("app/wp"));
    }
  }

  @Test
  void listsTheBackupsThatKeepTheValues() {
    api.server.capability(Backups.class).add(() -> List.of(Path.of("/backups/1.snap")));

    assertThat(send("PUT", "kv-purge/a?details", "").text())
        .containsIgnoringWhitespaces("\"Known\":true,\"Files\":[\"/backups/1.snap\"]");
  }

  @Test
  void needsToWriteTheKeyAndToOperate() {
    String key = "key \"a\" { policy = \"write\" }\n";
    String operator = "operator = \"write\"\n";
    for (String rules : List.of(key, operator, key + "operator = \"read\"")) {
      assertThat(api.send(api.token(rules), "PUT", "/v1/kv-purge/a", "").status()).isEqualTo(403);
    }
    assertThat(api.send(api.token(key), "PUT", "/v1/kv-purge/a", "").text())
        .contains("Missing operator:write");
    String both = api.token(key + operator);

    assertThat(api.send(both, "PUT", "/v1/kv-purge/a", "").status()).isEqualTo(200);
    assertThat(api.send(both, "PUT", "/v1/kv-purge/a?recurse", "").status()).isEqualTo(400);
    assertThat(api.send(both, "PUT", "/v1/kv-purge/", "").status()).isEqualTo(400);
  }
}
