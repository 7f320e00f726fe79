package org.consulkv.faults.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.consul.ConsulWire.ANONYMOUS_TLS;
import static org.consulkv.faults.consul.ConsulWire.CALLS;
import static org.consulkv.faults.consul.ConsulWire.SNAPSHOT;
import static org.consulkv.faults.consul.ConsulWire.TLS;
import static org.consulkv.faults.consul.ConsulWire.latin;
import static org.consulkv.faults.consul.ConsulWire.object;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.consul.ConsulConnection;
import org.consulkv.faults.consul.ConsulConnection.Reply;
import org.consulkv.faults.consul.ConsulWire;
import org.consulkv.faults.consul.RecordedCall;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Calls a secured server in Consul's protocol without sufficient permissions. The server's own
/// default token may do everything, and must never apply.
@FaultTier
class UnauthorizedConsulCallsTest {
  private static final String WEAK = "0e5d7c1a-3b64-4f28-9a07-d1c2b3a4f5e6";

  /// Stored data, secrets, and a field of `/v1/agent/self`.
  private static final Pattern SECRETS =
      Pattern.compile(
          FuzzedNode.CONFIDENTIAL
              + "|"
              + Credentials.TOKEN
              + "|PRIVATE KEY|DebugConfig|MDEyMzQ1Njc4");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static FuzzedNode node;
  private static int port;

  @BeforeAll
  static void start() {
    node =
        new FuzzedNode(
            NodeSettings.alone(folder)
                .secured(true)
                .servingConsulAgents()
                .withJavaOptions("-Xmx128m"));
    port = node.ports().server();
    put("/v1/agent/token/default", "{'Token':'%s'}".formatted(Credentials.TOKEN));
    put("/v1/acl/policy", "{'Name':'weak','Rules':'key_prefix \\'own/\\' {policy=\\'read\\'}'}");
    put("/v1/acl/token", "{'SecretID':'%s','Policies':[{'Name':'weak'}]}".formatted(WEAK));
    put("/v1/kv/own/key", "value");
    put("/v1/kv/app/a", FuzzedNode.CONFIDENTIAL);
    put("/v1/agent/service/register", "{'Name':'local'}");
    Await.until(() -> node.client().get("/v1/catalog/services").reply().body().contains("local"));
    node.awaitStableState();
  }

  private static void put(String path, String body) {
    assertThat(node.client().put(path, body.replace('\'', '"')).reply().status()).isEqualTo(200);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static JsonNode read(String key, String token) {
    return object("{}").put("Key", key).put("Token", token);
  }

  @Test
  void closesEveryProtocolWithoutTlsOrACertificate() throws IOException {
    Bytes call = ConsulWire.call("KVS.Get", read("a", Credentials.TOKEN));
    for (int protocol = 0; protocol < 16; protocol++) {
      if (protocol != TLS && protocol != ANONYMOUS_TLS) {
        assertThat(answer(ConsulConnection.plaintext(port, protocol), call)).isEmpty();
      }
      Bytes inside = latin(Character.toString(protocol)).concat(call);
      assertThat(answer(ConsulConnection.encrypted(port, TLS, false), inside)).isEmpty();
    }
  }

  @Test
  void offersNeitherRaftNorOurOwnCallsInsideTls() throws IOException {
    for (String start : List.of("\1", "\2", "\3", "\6", "\7", "\t", "CKR2C", "CKR2S")) {
      assertThat(answer(ConsulConnection.encrypted(port, TLS, true), latin(start))).isEmpty();
    }
    try (var agent = ConsulConnection.ofAgent(port, CALLS)) {
      for (String method : List.of("api", "api.stream", "acl.resolve", "raft", "catalog.change")) {
        assertThat(agent.call(method, object("{}")).error()).startsWith("rpc: ");
      }
    }
  }

  /// All that arrives until the server closes the connection.
  private static String answer(ConsulConnection connection, Bytes input) throws IOException {
    var answer = new ByteArrayOutputStream();
    try (connection) {
      connection.send(input);
      connection.transferTo(answer);
    } catch (SocketException | SSLException reset) {
      // The server has closed the connection without reading all of the input.
    }
    return answer.toString(ISO_8859_1);
  }

  @Test
  void signsOnlyForAValidTokenWithoutACertificate() throws IOException {
    for (RecordedCall call : RecordedCall.ALL) {
      if (call.method().equals("AutoEncrypt.Sign")) {
        assertThat(anonymously(call.method(), call.withToken("")).error())
            .startsWith("Permission denied");
        assertThat(anonymously(call.method(), call.withToken(WEAK)).error())
            .startsWith("Permission denied");
        assertThat(anonymously(call.method(), call.withToken(Credentials.TOKEN)).error()).isEmpty();
      } else if (call.method().matches("ConnectCA.Sign|KVS.List|Status.Ping|ACL.Login")) {
        assertThat(anonymously(call.method(), call.withToken(Credentials.TOKEN)).error())
            .startsWith("rpc: can't find");
      }
    }
    node.awaitStableState();
  }

  private static Reply anonymously(String method, JsonNode body) throws IOException {
    try (var connection = ConsulConnection.encrypted(port, ANONYMOUS_TLS, false)) {
      return connection.call(method, body);
    }
  }

  @Test
  void readsOnlyWhatTheTokenPermits() throws IOException {
    try (var agent = ConsulConnection.ofAgent(port, CALLS)) {
      assertThat(agent.call("KVS.Get", read("a", Credentials.TOKEN)).toString())
          .containsPattern(SECRETS);
      assertThat(agent.call("KVS.Get", read("own/key", WEAK)).body().path("Entries")).hasSize(1);
      String header = "\r\nX-Consul-Token: " + Credentials.TOKEN;
      for (JsonNode request :
          List.of(
              read("a", ""),
              read("a", WEAK),
              read("own/../a", WEAK),
              read("own/%2e%2e/a", WEAK),
              read("a?token=" + Credentials.TOKEN, ""),
              read("a", header),
              read("a", WEAK + header),
              object("{'Key':'a'}").put("Datacenter", "dc1&token=" + Credentials.TOKEN),
              object("{'Key':'a'}").put("Filter", "&token=" + Credentials.TOKEN))) {
        assertThat(agent.call("KVS.Get", request).body().path("Entries"))
            .as("" + request)
            .isEmpty();
      }
    }
  }

  @Test
  void neitherSavesNorRestoresASnapshot() throws IOException {
    for (String token : List.of("", WEAK)) {
      for (int operation = 0; operation < 2; operation++) {
        try (var agent = ConsulConnection.ofAgent(port, SNAPSHOT)) {
          agent.send(ConsulWire.encode(object("{}").put("Op", operation).put("Token", token)));
          assertThat(ConsulWire.decode(agent.read(1)).path(0).path("Error").asString())
              .startsWith("Permission denied");
        }
      }
    }
  }

  @Test
  void executesNoRecordedCall() throws IOException {
    String before = node.state();
    try (var agent = ConsulConnection.ofAgent(port, CALLS)) {
      for (RecordedCall call : RecordedCall.ALL) {
        assertRevealsNothing(agent, call.method(), call.withToken(""));
        assertRevealsNothing(agent, call.method(), call.withToken(WEAK));
      }
    }
    assertThat(node.state()).isEqualTo(before);
    node.assertHealthy();
  }

  @SeededTest(runs = 3)
  void executesNoChangedCall(Gen gen) throws IOException {
    String before = node.state();
    try (var agent = ConsulConnection.ofAgent(port, CALLS)) {
      for (RecordedCall call : RecordedCall.ALL) {
        JsonNode body = call.withToken(gen.onceIn(2) ? "" : WEAK);
        assertRevealsNothing(agent, call.method(), ConsulInput.body(gen, body));
      }
    }
    assertThat(node.state()).isEqualTo(before);
    node.assertHealthy();
  }

  private static void assertRevealsNothing(ConsulConnection agent, String method, JsonNode body)
      throws IOException {
    Reply reply = agent.call(method, body);
    String input = method + " " + Exchange.printable(ConsulWire.encode(body));
    FuzzedNode.assertNoInternals(reply.error(), input);
    assertThat(reply.toString()).as(input).doesNotContainPattern(SECRETS);
  }
}
