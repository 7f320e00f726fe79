package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.time.Duration;
import java.util.List;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The names and messages in the key history.
class KvAuthorTest {
  private static final String KEYS = "key_prefix \"\" { policy = \"write\" }\n";

  private final RunningApi api = RunningApi.secured();

  @AfterEach
  void close() {
    api.close();
  }

  private Answer send(String method, String path, String body) {
    return api.send(MANAGEMENT, method, "/v1/" + path, body.replace('\'', '"'));
  }

  private static JsonNode json(Answer answer) {
    return new ObjectMapper().readTree(answer.text());
  }

  private void enableHistory() {
    var retention = new HistoryRetention(Duration.ofDays(1), 100, 1 << 20);
    api.server.writes().propose(new HistoryCommand.Configure(retention, 1)).join();
  }

  /// Writes the key `a` with a new token, and deletes that.
  private void writeAs(String fields) {
    send("PUT", "acl/policy", "{'Name':'deploy','Rules':'key_prefix \\'\\' {policy=\\'write\\'}'}");
    JsonNode token =
        json(send("PUT", "acl/token", "{'Policies':[{'Name':'deploy'}]" + fields + "}"));
    assertThat(
            api.send(token.path("SecretID").asString(), "PUT", "/v1/kv/a", "v" + api.index())
                .status())
        .isEqualTo(200);
    send("DELETE", "acl/token/" + token.path("AccessorID").asString(), "");
  }

  private JsonNode lastVersion() {
    return json(send("GET", "kv-history/a", "")).get(0);
  }

  @Test
  void namesADeletedTokenByItsDescriptionOrItsGrants() {
    enableHistory();

    writeAs(",'Description':'Alice'");
    assertThat(lastVersion().path("Author").asString()).isEqualTo("Alice");
    writeAs(",'ServiceIdentities':[{'ServiceName':'web'}]");
    assertThat(lastVersion().path("Author").asString()).isEqualTo("service web");
    writeAs("");
    assertThat(lastVersion().path("Author").asString()).isEqualTo("policy deploy");
    writeAs(",'Description':'" + "x".repeat(200) + "'");
    assertThat(lastVersion().path("Author").asString()).startsWith("xxx").hasSizeLessThan(105);
  }

  @Test
  void showsTheNameOnlyToReadersOfTokens() {
    enableHistory();

    writeAs(",'Description':'Alice'");
    String rules =
        KEYS + "node_prefix \"\" { policy = \"read\" } service_prefix \"\" { policy = \"read\" }\n";
    String reader = api.token(rules);
    String auditor = api.token(rules + "acl = \"read\"");

    for (String path : List.of("kv-history/a", "kv-history/?recurse", "internal/ui/folder")) {
      assertThat(api.send(auditor, "GET", "/v1/" + path, "").text()).contains("Alice");
      Answer hidden = api.send(reader, "GET", "/v1/" + path, "");
      assertThat(hidden.text()).contains("AccessorID").doesNotContain("Alice");
    }
  }

  @Test
  void storesTheMessageOfEveryKindOfWrite() {
    enableHistory();

    send("PUT", "catalog/register", "{'Node':'n','Address':'10.0.0.2'}");
    String session =
        json(send("PUT", "session/create", "{'Node':'n','NodeChecks':[]}")).path("ID").asString();

    assertStoresMessage("PUT", "kv/a?cas=0&", "1");
    String first = "kv-rollback/a?at=" + api.index() + "&";
    assertStoresMessage("PUT", "kv/a?", "2");
    assertStoresMessage("PUT", "kv/a?ttl=1h&", "3");
    assertStoresMessage("PUT", "kv/a?acquire=" + session + "&", "4");
    assertStoresMessage("PUT", "kv/a?release=" + session + "&", "5");
    assertStoresMessage("DELETE", "kv/a?cas=" + lastVersion().path("Index") + "&", "");
    assertStoresMessage("PUT", "txn?", "[{'KV':{'Verb':'set','Key':'a'}}]");
    assertStoresMessage("DELETE", "kv/a?", "");
    assertStoresMessage("PUT", first, "");
    assertStoresMessage("DELETE", "kv/?recurse&", "");
  }

  private void assertStoresMessage(String method, String target, String body) {
    String message = "m" + api.index();
    assertThat(send(method, target + "message=" + message, body).status())
        .as(target)
        .isEqualTo(200);
    assertThat(lastVersion().path("Message").asString()).as(target).isEqualTo(message);
  }

  @Test
  void refusesAMessageThatWouldBeLost() {
    assertRefused("why", "kv_history.enabled");
    enableHistory();

    assertRefused("x".repeat(1025), "longer than 1024 bytes");
  }

  private void assertRefused(String message, String reason) {
    long before = api.index();
    for (Answer answer :
        List.of(
            send("PUT", "kv/a?message=" + message, ""),
            send("DELETE", "kv/a?message=" + message, ""),
            send("PUT", "txn?message=" + message, "[{'KV':{'Verb':'set','Key':'a'}}]"))) {
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.text()).contains(reason);
    }
    assertThat(api.index()).isEqualTo(before);
  }
}
