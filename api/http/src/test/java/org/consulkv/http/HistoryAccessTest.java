package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;
import static org.consulkv.http.StreamClient.JSON;
import static org.consulkv.http.StreamClient.NDJSON;

import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class HistoryAccessTest {
  private static final String READ = "key_prefix \"app/\" { policy = \"read\" }\n";
  private static final String DENY = "key_prefix \"app/\" { policy = \"deny\" }";
  private static final String READING = "\"Policies\":[{\"Name\":\"read\"}]";
  private static final String ROLE = "\"Roles\":[{\"Name\":\"r\"}]";
  private static final String ANONYMOUS = "00000000-0000-0000-0000-000000000002";
  private static final String SECRET = encoded("secret");

  private final RunningApi api = RunningApi.secured();

  @BeforeEach
  void enableHistory() {
    var retention = new HistoryRetention(Duration.ofDays(1), 10, 1 << 20);
    api.server.writes().propose(new Command.RaiseVersion(StateVersion.latest())).join();
    api.server.writes().propose(new HistoryCommand.Configure(retention, 1)).join();
  }

  @AfterEach
  void close() {
    api.close();
  }

  private static String encoded(String value) {
    return Base64.getEncoder().encodeToString(value.getBytes(UTF_8));
  }

  private JsonNode send(String method, String path, String body) {
    Answer answer = api.send(MANAGEMENT, method, "/v1/" + path, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return JSON.readTree(answer.text());
  }

  private Answer get(String token, String path) {
    return api.send(token, "GET", "/v1/" + path, "");
  }

  /// @param id empty to create a policy, or a slash and its ID
  private String policy(String id, String name, String rules) {
    String body = JSON.writeValueAsString(Map.of("Name", name, "Rules", rules));
    return "/" + send("PUT", "acl/policy" + id, body).path("ID").asString();
  }

  /// Replaces one secret and deletes another, and returns an index at which both existed.
  private long replaceSecrets() {
    send("PUT", "kv/app/kept", "kept");
    send("PUT", "kv/app/pw", "secret");
    send("PUT", "kv/app/gone", "secret");
    long index = api.index();
    send("PUT", "kv/app/pw", "current");
    send("DELETE", "kv/app/gone", "");
    return index;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"new token", "token", "anonymous", "policy", "role", "deleted policy", "regained"})
  void aReaderSeesNothingThatWasReplacedBeforeItHadAccess(String way) throws IOException {
    policy("", "read", READ);
    String deny = policy("", "deny", way.equals("regained") ? "" : DENY);
    String role = "{\"Name\":\"r\",\"Policies\":[{\"Name\":\"deny\"}]}";
    String roleId = send("PUT", "acl/role", role).path("ID").asString();
    JsonNode created = send("PUT", "acl/token", "{" + READING + "," + ROLE + "}");
    String token = created.path("SecretID").asString();
    if (way.equals("regained")) {
      policy(deny, "deny", DENY);
    }
    long start = api.index();
    long at = replaceSecrets();
    switch (way) {
      case "new token" -> token = api.token(Duration.ZERO, "read");
      case "token" ->
          send("PUT", "acl/token/" + created.path("AccessorID").asString(), "{" + READING + "}");
      case "anonymous" -> {
        send("PUT", "acl/token/" + ANONYMOUS, "{" + READING + "}");
        token = "";
      }
      case "policy", "regained" -> policy(deny, "deny", "");
      case "role" -> send("PUT", "acl/role/" + roleId, "{\"Name\":\"r\"}");
      default -> send("DELETE", "acl/policy" + deny, "");
    }
    send("PUT", "kv/app/pw", "next");

    assertThat(get(token, "kv-history/app/pw").text())
        .contains(encoded("next"), encoded("current"))
        .doesNotContain(SECRET);
    assertThat(get(token, "kv-history/app/?recurse").text())
        .contains(encoded("next"), encoded("current"), encoded("kept"))
        .doesNotContain(SECRET, "app/gone");
    assertThat(get(token, "kv-history/app/gone").status()).isEqualTo(404);
    for (String path :
        List.of(
            "kv/app/pw?raw&",
            "kv/app/gone?",
            "kv/app/never?",
            "kv/app/?recurse&",
            "kv/app/?keys&",
            "kv/app/?recurse&count&",
            "kv/app/?recurse&filter=Value==nothing&",
            "kv/app/never?recurse&",
            "kv-rollback/app/pw?",
            "kv-rollback/app/?recurse&")) {
      Answer refused = get(token, path + "at=" + at);
      assertThat(refused.status()).as(path).isEqualTo(403);
      assertThat(refused.header("X-Consul-Error-Kind")).isEqualTo("before-access");
    }
    String target = "/v1/kv/app/?recurse&token=" + token + "&index=" + start;
    try (var stream = new StreamClient(api.client(), target, NDJSON)) {
      assertThat(stream.nextState()).doesNotContain("app/gone");
    }
  }

  @Test
  void aReaderGetsAnEarlierStateThatWasStillCurrentWhenItGotAccess() {
    replaceSecrets();
    long proven = api.index();
    send("PUT", "kv/elsewhere", "");
    String token = api.token(READ);
    send("PUT", "kv/app/pw", "bad");
    send("DELETE", "kv/app/kept", "");

    assertThat(get(token, "kv/app/pw?raw&at=" + proven).text()).isEqualTo("current");
    assertThat(get(token, "kv/app/?recurse&at=" + proven).text())
        .contains(encoded("current"), encoded("kept"));
    assertThat(get(token, "kv-rollback/app/?recurse&at=" + proven).status()).isEqualTo(200);
    assertThat(get(token, "kv-history/app/?recurse&limit=3").text()).contains(encoded("current"));
  }

  @Test
  void aNewWriterSeesAndRestoresOnlyTheKeysThatItMayWrite() {
    long at = replaceSecrets();
    String token = api.token(READ + "key \"app/gone\" { policy = \"write\" }");

    assertThat(get(token, "kv-history/app/gone").text()).contains(SECRET);
    assertThat(get(token, "kv-history/app/?recurse").text()).containsOnlyOnce(SECRET);
    assertThat(get(token, "kv/app/?recurse&at=" + at).status()).isEqualTo(403);
    assertThat(get(token, "kv-rollback/app/gone?at=" + at).text()).contains(SECRET);
    assertThat(api.send(token, "PUT", "/v1/kv-rollback/app/gone?at=" + at, "").status())
        .isEqualTo(200);
    assertThat(get(token, "kv/app/gone?raw").text()).isEqualTo("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"replaced", "deleted", "restored"})
  void theActivityLogQuotesAFormerTargetOnlyToWritersAndEarlierReaders(String way)
      throws IOException {
    String nodes = "node_prefix \"\" { policy = \"read\" }\n";
    String earlier = api.token(READ + nodes);
    var keys = new CheckedKeys(api);
    for (String key : List.of("app/kept", "app/db")) {
      keys.put(key);
      keys.bindOwn(key);
    }
    byte[] saved = get(MANAGEMENT, "snapshot").bytes();
    keys.report("app/db", "critical", "dial secret:1");
    switch (way) {
      case "replaced" -> send("PUT", "kv/app/db?tcp=%7Bvalue%7D&probe-from=servers", "current:1");
      case "deleted" -> send("DELETE", "kv/app/db", "");
      default -> restore(saved);
    }
    keys.report("app/kept", "critical", "dial kept:1");
    String later = api.token(READ + nodes);
    String writer = api.token(nodes + "key_prefix \"app/\" { policy = \"write\" }");

    assertThat(get(later, "activity").text())
        .contains("app/db", "dial kept:1")
        .doesNotContain("secret");
    assertThat(get(later, "activity?filter=Reason+contains+secret").text())
        .doesNotContain("app/db");
    assertThat(get(earlier, "activity").text()).contains("dial secret:1");
    assertThat(get(writer, "activity").text()).contains("dial secret:1");
  }

  private void restore(byte[] saved) throws IOException {
    try (RawClient client = api.client()) {
      client.send(
          "PUT /v1/snapshot?token=%s HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n"
              .formatted(MANAGEMENT, saved.length));
      assertThat(client.send(saved).answer().status()).isEqualTo(200);
    }
  }

  @Test
  void editsThatGrantNothingKeepTheHistory() {
    String policy = policy("", "read", READ);
    String role = send("PUT", "acl/role", "{\"Name\":\"r\"," + READING + "}").path("ID").asString();
    JsonNode token = send("PUT", "acl/token", "{" + ROLE + "}");
    long at = replaceSecrets();

    for (String text : List.of("\"Description\":\"one\",", "\"Description\":\"two\",")) {
      send("PUT", "acl/token/" + token.path("AccessorID").asString(), "{" + text + ROLE + "}");
      send("PUT", "acl/role/" + role, "{\"Name\":\"r\"," + text + READING + "}");
    }
    policy(policy, "renamed", READ);

    assertThat(get(token.path("SecretID").asString(), "kv/app/pw?raw&at=" + at).text())
        .isEqualTo("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "write"})
  void tokensThatReadEverythingShareNoBlockingQuery(String olderAccess) throws IOException {
    String older = api.token("key_prefix \"\" { policy = \"" + olderAccess + "\" }");
    replaceSecrets();
    String newer = api.token("key_prefix \"\" { policy = \"read\" }");
    String target = "/v1/kv-history/app/?recurse&index=" + api.index() + "&token=";

    try (RawClient first = api.client();
        RawClient second = api.client()) {
      first.get(target + older);
      second.get(target + newer);
      Await.until(() -> api.parked() == 2);
      send("PUT", "kv/app/pw", "next");

      assertThat(first.answer().text()).contains(SECRET);
      assertThat(second.answer().text()).contains(encoded("next")).doesNotContain(SECRET);
    }
  }
}
