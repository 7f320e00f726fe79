package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.interop.rpc.method.ConsulMethods;
import org.consulkv.interop.rpc.method.WatchedTranslation;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Calls of Consul's agents that their server cannot answer itself. No other server has
/// `consul_clients.enabled`.
@Timeout(90)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class ForwardedConsulCallsTest {
  private static final String ROOT = "5e1f0c52-7d0a-4b8e-9c36-2a4d6f8b0e13";
  private static final RpcPeer AGENT = new RpcPeer("10.0.0.7:4711", "", "", false, "");

  private Path folder;
  private TestAgent leader;
  private TestAgent follower;
  private TestAgent remote;
  private ConsulCaller caller;

  private String settings(String name) {
    return """
    server = true node_name = "%2$s" bind_addr = "127.0.0.1" data_dir = "%1$s/%2$s" primary_datacenter = "dc1"
    performance { raft_multiplier = 2 rpc_hold_timeout = "3s" } retry_interval_wan = "1s"
    audit { enabled = true sink "s" { path = "%1$s/%2$s.json" delivery_guarantee = "enforced" } }
    acl { enabled = true default_policy = "deny" tokens { initial_management = "%3$s" replication = "%3$s" } }
    """
        .formatted(folder, name, ROOT);
  }

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    folder = temporary;
    leader = new TestAgent(false, settings("leader") + "bootstrap = true");
    Await.until(() -> leader.put("/v1/kv/ready?token=" + ROOT, "").equals("200 true"));
    String join = " retry_join%s = [\"127.0.0.1:%d\"]";
    follower =
        new TestAgent(
            false,
            settings("follower")
                + "read_replica = true"
                + join.formatted("", leader.lanPort)
                + join.formatted("_wan", leader.wanPort));
    remote =
        new TestAgent(
            false,
            settings("remote")
                + "bootstrap = true datacenter = \"dc2\""
                + join.formatted("_wan", leader.wanPort));
    Await.until(() ->
        follower.get("/v1/agent/ready").startsWith("200") && follower.agent.rpc().gate().isOpen());
    Await.until(() -> follower.put("/v1/kv/ready?dc=dc2&token=" + ROOT, "").equals("200 true"));
    caller = new ConsulCaller(follower);
  }

  @AfterAll
  void stop() throws IOException {
    remote.close();
    follower.close();
    leader.close();
  }

  private JsonNode asRoot(String method, String fields) {
    JsonNode reply =
        AGENT.calls(() -> caller.call(method, "{'Token':'" + ROOT + "'," + fields + "}"));
    assertThat(reply.path("Error").asString()).isEmpty();
    return reply;
  }

  private String audit(String server) {
    try (Stream<Path> files = Files.list(folder)) {
      return Files.readString(
          files
              .filter(it -> it.getFileName().toString().matches(server + ".*json"))
              .findFirst()
              .orElseThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aFollowerReadsTheWriteThatItHasForwarded() {
    assertThat(asRoot("KVS.Apply", "'Op':'set','DirEnt':{'Key':'b3du','Value':'dg=='}").asBoolean())
        .isTrue();

    assertThat(
            asRoot("KVS.Get", "'Key':'b3du','AllowStale':true").at("/Entries/0/Value").asString())
        .isEqualTo("v");
  }

  @Test
  void aRedirectEndsTheTranslationAndTheLeaderAnswers() {
    var translation = new WatchedTranslation(follower.agent);
    var watched = new ConsulCaller(translation::start);

    JsonNode reply =
        AGENT.calls(() -> watched.call("Operator.ServerHealth", "{'Token':'" + ROOT + "'}"));

    assertThat(reply.path("Servers")).isNotEmpty();
    Await.until(() -> translation.future().isCompletedExceptionally());
  }

  @Test
  void bothServersRecordTheMethodTheKeyAndTheAgent() {
    asRoot("KVS.Apply", "'Op':'delete','DirEnt':{'Key':'YXVkaXRlZA=='}");

    for (String server : List.of("follower", "leader")) {
      Await.until(() ->
          audit(server)
              .lines()
              .anyMatch(line -> line.contains("key:audited") && line.contains("success")));
      assertThat(audit(server).lines().filter(line -> line.contains("key:audited")))
          .allSatisfy(line ->
              assertThat(line)
                  .contains("KVS.Apply", "delete", AGENT.address())
                  .doesNotContain(ROOT));
    }
  }

  @Test
  void recordsAReadOnlyIfItIsDenied() {
    asRoot("KVS.Get", "'Key':'cGVybWl0dGVk'");
    caller.call("KVS.Get", "{'Key':'Zm9yYmlkZGVu'}");

    Await.until(() ->
        audit("follower")
            .lines()
            .anyMatch(line -> line.contains("key:forbidden") && line.contains("denied")));
    assertThat(audit("follower")).doesNotContain("key:permitted");
  }

  @Test
  void theAnsweringServerLearnsTheReleaseOfTheAgent() {
    String token =
        "{'Token':'%s','Datacenter':'%s','ACLToken':{'TemplatedPolicies':[{'TemplateName':'builtin/dns'}]}}";
    for (String request : List.of(token.formatted(ROOT, "dc1"), token.formatted(ROOT, "dc2"))) {
      assertThat(
              new ConsulCaller(follower, "1.21.4")
                  .call("ACL.TokenSet", request)
                  .findValuesAsString("TemplateName"))
          .containsExactly("builtin/dns");
      assertThat(new ConsulCaller(follower, "1.16.4").call("ACL.TokenSet", request).propertyNames())
          .contains("AccessorID")
          .doesNotContain("TemplatedPolicies");
    }
  }

  @Test
  void collectsTheUsageOfAllDatacenters() {
    remote.put("/v1/catalog/register?token=" + ROOT, "{\"Node\":\"far\",\"Address\":\"10.0.0.9\"}");

    for (String datacenter : List.of("dc1", "dc2")) {
      String fields = "'Datacenter':'" + datacenter + "','Global':";
      JsonNode all = asRoot("Operator.Usage", fields + true).path("Usage");

      assertThat(all.propertyNames()).containsExactlyInAnyOrder("dc1", "dc2");
      assertThat(all.at("/dc2/Nodes").asInt()).isPositive();
      assertThat(asRoot("Operator.Usage", fields + false).path("Usage").propertyNames())
          .containsExactly(datacenter);
    }
  }

  @Test
  void relaysTheErrorsOfTheLeader() {
    assertThat(
            caller
                .call("KVS.Apply", "{'Op':'set','DirEnt':{'Key':'YQ=='}}")
                .path("Error")
                .asString())
        .startsWith("Permission denied");
    assertThat(caller.call("ACL.BootstrapTokens", "{}").path("Error").asString())
        .startsWith("ACL bootstrap no longer allowed");
  }

  @Test
  void theAgentsOwnServerRemembersAProxyAsItWasSent() {
    asRoot(
        "Catalog.Register",
        "'Node':'n','Address':'10.0.0.7','Service':{'ID':'p','Service':'p','Port':1,'Kind':'connect-proxy',"
            + "'Proxy':{'DestinationServiceName':'d','Upstreams':[]}}");

    assertThat(
            asRoot("Catalog.NodeServiceList", "'Node':'n'")
                .at("/NodeServices/Services/0/Proxy/Upstreams")
                .isArray())
        .isTrue();
  }

  @Test
  void theLeaderCreatesTheAuthorityForARead() {
    assertThat(asRoot("ConnectCA.Roots", "'AllowStale':true").path("Roots")).hasSize(1);
  }

  @Test
  void blocksInAnotherDatacenterUntilAChangeOrACancellation() {
    String read = "'Datacenter':'dc2','Key':'ZmFy'";
    long index = asRoot("KVS.Get", read).path("Index").asLong();
    Bytes request =
        ConsulCaller.encode(
            "KVS.Get", "{'Token':'" + ROOT + "'," + read + ",'MinQueryIndex':" + index + "}");
    Server server = remote.agent.server().orElseThrow();
    int before = server.waitingQueries();
    CompletableFuture<Bytes> kept = caller.start("KVS.Get", request);
    CompletableFuture<Bytes> cancelled = caller.start("KVS.Get", request);
    Await.until(() -> server.waitingQueries() == before + 2);

    cancelled.cancel(false);
    Await.until(() -> server.waitingQueries() == before + 1);
    asRoot("KVS.Apply", "'Datacenter':'dc2','Op':'set','DirEnt':{'Key':'ZmFy','Value':'dg=='}");

    assertThat(WireDecoder.decode(Shape.Scalar.ANY, kept.join()).at("/Entries/0/Value").asString())
        .isEqualTo("v");
    assertThat(leader.get("/v1/kv/far?token=" + ROOT)).startsWith("404");
  }

  @Test
  void thePrimaryDatacenterWritesThePolicyOfAnother() {
    asRoot("ACL.PolicySet", "'Datacenter':'dc2','Policy':{'Name':'global'}");

    assertThat(leader.get("/v1/acl/policy/name/global?token=" + ROOT)).startsWith("200");
  }

  @Test
  void savesAndRestoresASnapshotInAnotherDatacenter() throws IOException {
    remote.put("/v1/kv/saved?token=" + ROOT, "before");
    byte[] archive = snapshot(0, "dc2", ROOT, new byte[0]);
    remote.put("/v1/kv/saved?token=" + ROOT, "after");

    snapshot(1, "dc2", ROOT, archive);

    assertThat(remote.get("/v1/kv/saved?raw&token=" + ROOT)).isEqualTo("200 before");
    assertThatThrownBy(() -> snapshot(0, "dc2", "", new byte[0]))
        .hasMessageStartingWith("Permission denied");
  }

  @Test
  void theLeaderRestoresTheSnapshotThatAFollowerReceives() throws IOException {
    leader.put("/v1/kv/saved?token=" + ROOT, "before");
    byte[] archive = snapshot(0, "", ROOT, new byte[0]);
    leader.put("/v1/kv/saved?token=" + ROOT, "after");

    snapshot(1, "", ROOT, archive);

    assertThat(leader.get("/v1/kv/saved?raw&token=" + ROOT)).isEqualTo("200 before");
  }

  private byte[] snapshot(int operation, String datacenter, String token, byte[] archive)
      throws IOException {
    var request = new MsgWriter().map(3).text("Op").integer(operation);
    request.text("Datacenter").text(datacenter).text("Token").text(token);
    var saved = new ByteArrayOutputStream();
    new ConsulMethods(follower.agent, follower.takeover())
        .snapshots()
        .exchange(request.toBytes(), new ByteArrayInputStream(archive), _ -> saved);
    return saved.toByteArray();
  }
}
