package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.StreamClient.NDJSON;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Tests from which IDs and cursors a client may continue.
@Timeout(60)
class ResumedStreamTest {
  private static final String CHANGES = "/v1/kv/app/?recurse";
  private static final String READ = "key_prefix \"app/\" { policy = \"read\" }";
  private static final String DENY = "key_prefix \"app/\" { policy = \"deny\" }";
  private static final String ANONYMOUS = "00000000-0000-0000-0000-000000000002";

  private final List<AutoCloseable> opened = new ArrayList<>();
  private RunningApi api = closedLater(RunningApi.secured());

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closedLater(T resource) {
    opened.add(resource);
    return resource;
  }

  private StreamClient open(String token, String target) throws IOException {
    return closedLater(new StreamClient(api.client(), target + "&token=" + token, NDJSON));
  }

  private JsonNode send(String method, String path, String body) {
    RawClient.Answer answer = api.send(RunningApi.MANAGEMENT, method, "/v1/" + path, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return StreamClient.JSON.readTree(answer.text());
  }

  private String policy(String name, String rules) {
    return api.server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new PolicyOperations.Create(
                new PolicyOperations.NewPolicy("", name, "", rules, List.of())))
        .join()
        .id()
        .text();
  }

  /// Writes a key and deletes it, and returns the index before that.
  private long writeAndDelete() {
    long before = api.index();
    send("PUT", "kv/app/pw", "x");
    send("DELETE", "kv/app/pw", "");
    return before;
  }

  private static String links(String field, String... names) {
    return "\"%s\":[{\"Name\":\"%s\"}]".formatted(field, String.join("\"},{\"Name\":\"", names));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "new token",
        "token",
        "anonymous",
        "policy",
        "role",
        "deleted policy",
        "deleted role"
      })
  void replaysNothingFromBeforeTheLastChangeOfPermissions(String change) throws IOException {
    policy("read", READ);
    String deny = policy("deny", DENY);
    String role =
        send("PUT", "acl/role", "{\"Name\":\"r\"," + links("Policies", "deny") + "}")
            .path("ID")
            .asString();
    String reading = links("Policies", "read");
    JsonNode token = send("PUT", "acl/token", "{" + reading + "," + links("Roles", "r") + "}");
    long start = writeAndDelete();
    String secret = token.path("SecretID").asString();
    switch (change) {
      case "new token" -> secret = api.token(Duration.ZERO, "read");
      case "token" ->
          send("PUT", "acl/token/" + token.path("AccessorID").asString(), "{" + reading + "}");
      case "anonymous" ->
          secret =
              send("PUT", "acl/token/" + ANONYMOUS, "{" + reading + "}")
                  .path("SecretID")
                  .asString();
      case "policy" -> send("PUT", "acl/policy/" + deny, "{\"Name\":\"deny\"}");
      case "role" -> send("PUT", "acl/role/" + role, "{\"Name\":\"r\"}");
      case "deleted policy" -> send("DELETE", "acl/policy/" + deny, "");
      default -> send("DELETE", "acl/role/" + role, "");
    }

    StreamClient stream = open(secret, CHANGES + "&index=" + start);
    stream.next("reset");
    String forged = stream.next("sync").path("ID").asString().replaceFirst("\\d+", "" + start);
    assertThat(open(secret, CHANGES + "&index=" + forged).nextState()).isEmpty();
    String poll = CHANGES + "&index=1&stream-format=NDJSON&stream-after=" + forged;
    assertThat(api.send(secret, "GET", poll, "").text()).contains("reset").doesNotContain("app/pw");
  }

  @Test
  void continuesAfterChangesOfOtherTokensAndPolicies() throws IOException {
    String secret = api.token(READ);
    long start = writeAndDelete();
    api.token(DENY);

    assertThat(open(secret, CHANGES + "&index=" + start).next("put").has("Position")).isTrue();
  }

  @Test
  void keepsAStreamOpenWhoseTokenChangesWithoutEffectOnIt() throws IOException {
    String policy = policy("read", READ);
    StreamClient stream = open(api.token(Duration.ZERO, "read"), CHANGES);
    stream.nextState();
    Await.until(() -> api.parked() == 1);

    api.server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new PolicyOperations.Create(
                new PolicyOperations.NewPolicy("", "other", "", "", List.of())))
        .join();
    String rules = StreamClient.JSON.writeValueAsString(READ + "\noperator = \"read\"");
    send("PUT", "acl/policy/" + policy, "{\"Name\":\"read\",\"Rules\":" + rules + "}");
    stream.next("heartbeat");
    send("PUT", "kv/app/a", "1");
    stream.next("put");
  }

  @Test
  void replaysForANewWriterOnlyWhatTheHistoryCovers() throws IOException {
    long beforeHistory = writeAndDelete();
    var retention = new HistoryRetention(Duration.ofDays(1), 10, 1 << 20);
    api.server.writes().propose(new HistoryCommand.Configure(retention, 1)).join();
    long start = writeAndDelete();
    String secret = api.token(READ.replace("read", "write"));

    assertThat(open(secret, CHANGES + "&index=" + beforeHistory).nextState()).isEmpty();
    assertThat(open(secret, CHANGES + "&index=" + start).next("put").has("Position")).isTrue();
  }

  /// Continues with another cluster.
  private void replaceCluster(String identity) {
    api = closedLater(RunningApi.ofCluster(identity));
  }

  private byte[] save() throws IOException {
    try (RawClient client = api.client()) {
      return client.get("/v1/snapshot").answer().bytes();
    }
  }

  private void restore(byte[] saved) throws IOException {
    try (RawClient client = api.client()) {
      client.send(
          "PUT /v1/snapshot HTTP/1.1\r\nHost: a\r\nContent-Length: " + saved.length + "\r\n\r\n");
      assertThat(client.send(saved).answer().status()).isEqualTo(200);
    }
  }

  private void writeElsewhereUpTo(long index) {
    while (api.index() < index) {
      send("PUT", "kv/elsewhere", "" + api.index());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "restored into a new one", "restored", "recovered"})
  void refusesToContinueInAnotherCluster(String cluster) throws IOException {
    replaceCluster("first");
    send("PUT", "kv/app/a", "");
    byte[] saved = save();
    writeElsewhereUpTo(20);
    send("PUT", "kv/app/b", "");
    long index = api.index();
    StreamClient first = open("", CHANGES);
    first.next("reset");
    first.next("put");
    first.next("put");
    String id = first.next("sync").path("ID").asString();
    String page = "/v1/kv/app/?keys&limit=1";
    String cursor = api.send("", "GET", page, "").header("X-Consul-Next-Cursor");

    if (!cluster.equals("restored")) {
      replaceCluster(cluster.equals("recovered") ? "first/second" : "second");
    }
    if (cluster.startsWith("restored")) {
      restore(saved);
    } else {
      send("PUT", "kv/app/a", "");
    }
    writeElsewhereUpTo(index + 1);

    assertThat(open("", CHANGES + "&index=" + id).next().path("Type").asString())
        .isEqualTo("reset");
    assertThat(api.send("", "GET", page + "&cursor=" + cursor, "").status()).isEqualTo(410);
    if (!cluster.equals("new")) {
      assertThat(open("", CHANGES + "&index=" + index).next().path("Type").asString())
          .isEqualTo("reset");
    }
  }

  @Test
  void sendsAResultThatHasTheKnownIndexButOtherContent() throws IOException {
    String target = "/v1/kv/a?wait=1m";
    replaceCluster("first");
    writeElsewhereUpTo(20);
    send("PUT", "kv/a", "1");
    JsonNode known = open("", target).next("result");
    String resumed = target + "&index=" + known.path("ID").asString();
    assertThat(open("", resumed).next().path("Type").asString()).isEqualTo("heartbeat");

    replaceCluster("second");
    writeElsewhereUpTo(20);
    send("PUT", "kv/a", "2");

    JsonNode event = open("", resumed).next();
    assertThat(event.at("/Result/0/Value").asString()).isEqualTo("Mg==");
    assertThat(event.path("Index")).isEqualTo(known.path("Index"));
  }
}
