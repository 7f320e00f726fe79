package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// `GET /v1/kv-locks`, with access control.
class LockListTest {
  private final RunningApi api = RunningApi.secured();

  @AfterEach
  void close() {
    api.close();
  }

  private JsonNode send(String token, String method, String target, String body)
      throws JsonDecodeException {
    Answer answer = api.send(token, method, "/v1/" + target, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return JsonReader.read(answer.bytes());
  }

  private JsonNode send(String method, String target) throws JsonDecodeException {
    return send(RunningApi.MANAGEMENT, method, target, "");
  }

  /// Returns a new self-fencing session that holds the keys.
  private String holder(String name, String... keys) throws JsonDecodeException {
    String body = "{\"Name\":\"" + name + "\",\"TTL\":\"1h\",\"StopTime\":0,\"NodeChecks\":[]}";
    String id = send(RunningApi.MANAGEMENT, "PUT", "session/create", body).path("ID").asString();
    for (String key : keys) {
      assertThat(send("PUT", "kv/" + key + "?acquire=" + id).asBoolean()).isTrue();
    }
    return id;
  }

  private static List<String> column(JsonNode report, String name) {
    return report.path("Locks").valueStream().map(row -> row.path(name).asString("")).toList();
  }

  @Test
  void listsHeldAndRevokedLocksInTheOrderOfTheirKeys() throws JsonDecodeException {
    String alice = holder("alice", "p/a", "p/b", "p/d", "q");
    String bob = holder("bob", "p/c");
    send("PUT", "kv/p/plain");
    send("DELETE", "kv/p/b");
    send("PUT", "session/destroy/" + bob);

    JsonNode report = send("GET", "kv-locks/p/");

    assertThat(column(report, "Key")).containsExactly("p/a", "p/b", "p/c", "p/d");
    assertThat(column(report, "Status")).containsExactly("held", "revoked", "revoked", "held");
    assertThat(column(report, "Session")).containsExactly(alice, alice, bob, alice);
    assertThat(column(report, "Name")).containsExactly("alice", "alice", "", "alice");
    assertThat(report.at("/Locks/0/Fence").asLong())
        .isPositive()
        .isEqualTo(send("GET", "kv/p/a?details").at("/0/Fence").asLong());
    assertThat(report.path("Truncated").asBoolean()).isFalse();
  }

  @Test
  void showsOnlyReadableKeysAndSessions() throws JsonDecodeException {
    holder("alice", "p/a", "q/held", "q/revoked");
    send("DELETE", "kv/q/revoked");
    String keys = "key_prefix \"p/\" { policy = \"read\" }";
    String allKeys = "key_prefix \"\" { policy = \"read\" }";
    String sessions = " session \"node1\" { policy = \"read\" }";

    JsonNode withoutSessions = send(api.token(allKeys), "GET", "kv-locks/", "");
    assertThat(column(withoutSessions, "Key")).hasSize(3);
    assertThat(withoutSessions.toString()).doesNotContain("alice", "node1");

    JsonNode part = send(api.token(keys + sessions), "GET", "kv-locks/", "");
    assertThat(column(part, "Key")).containsExactly("p/a");
    assertThat(column(part, "Name")).containsExactly("alice");
    assertThat(column(part, "Node")).containsExactly("node1");

    assertThat(column(send(api.token(sessions), "GET", "kv-locks/", ""), "Key")).isEmpty();
  }

  @Test
  void limitsTheNumberOfRows() throws JsonDecodeException {
    String id = holder("alice");
    for (int i = 0; i < 1_000; i++) {
      var _ =
          api.server
              .writes()
              .propose(new KvCommand.Lock(Key.of("p/" + i), Bytes.EMPTY, 0, id))
              .join();
    }
    holder("bob", "q");

    assertThat(send("GET", "kv-locks/p/").path("Truncated").asBoolean()).isFalse();
    JsonNode report = send("GET", "kv-locks/");
    assertThat(column(report, "Key")).hasSize(1_000);
    assertThat(report.path("Truncated").asBoolean()).isTrue();
  }

  @Test
  void limitsTheSizeOfTheNames() throws JsonDecodeException {
    holder("x".repeat(100_000), "a", "b", "c", "d");

    JsonNode report = send("GET", "kv-locks/");

    assertThat(column(report, "Key")).containsExactly("a", "b", "c");
    assertThat(report.path("Truncated").asBoolean()).isTrue();
  }

  @Test
  void refusesToBlock() {
    assertThat(api.send(RunningApi.MANAGEMENT, "GET", "/v1/kv-locks/?index=1", "").status())
        .isEqualTo(400);
  }
}
