package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.NewerSidecarsTest.BUNDLES;
import static org.consulkv.app.NewerSidecarsTest.PEERING;
import static org.consulkv.app.NewerSidecarsTest.bundlesOf;
import static org.consulkv.app.NewerSidecarsTest.wrapped;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.Server;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/// The calls through which the proxies of Consul's agents watch features that consul-kv excludes.
@Timeout(60)
@ProcessTier
class ExcludedFeaturesTest {
  private static final String WEB = "6f0b3a52-8c1d-4e7a-9b24-5d6e7f8091a2";

  private TestAgent server;
  private Server state;

  @BeforeEach
  void start() throws IOException {
    server =
        new TestAgent(
            """
            consul_clients { enabled = true, standby = false }
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "root", default = "root" } }
            """);
    server.awaitRegistered();
    state = server.agent.server().orElseThrow();
    put("acl/token", "{'SecretID':'" + WEB + "','ServiceIdentities':[{'ServiceName':'web'}]}");
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private void put(String path, String body) {
    assertThat(server.put("/v1/" + path, body.replace('\'', '"'))).startsWith("200");
  }

  @Test
  void answersTheWatchesOfExcludedFeaturesWithNothingAndLetsThemBlock() {
    ImitatedAgent agent = new ImitatedAgent(server, 21, WEB);
    Map<String, String> watches =
        Map.of(
            "Internal.PeeredUpstreams", "'AllowStale':true",
            "Internal.IntentionUpstreamsDestination", "'ServiceName':'web'",
            "Internal.ServiceGateways", "'ServiceName':'db'",
            "Internal.ExportedPeeredServices", "'AllowStale':true");
    watches.forEach((method, fields) -> {
      JsonNode reply = agent.call(method, "{" + fields + "}");
      JsonNode result = reply.path(reply.has("Nodes") ? "Nodes" : "Services");
      assertThat(result.isContainer() && result.isEmpty()).as("%s", reply).isTrue();
      assertBlocks(agent, method, fields, reply);
    });
    for (String kind : List.of("mesh", "exported-services")) {
      String fields = "'Kind':'%1$s','Name':'%1$s'".formatted(kind);
      List<JsonNode> reply = wrapped(agent, "ConfigEntry.Get", "{" + fields + "}", 2);
      assertThat(reply.getFirst().asString()).isEmpty();
      assertBlocks(agent, "ConfigEntry.Get", fields, reply.get(1));
    }
    List<JsonNode> list = wrapped(agent, "ConfigEntry.List", "{'Kind':'jwt-provider'}", 3);
    assertThat(list.subList(0, 2)).map(JsonNode::asString).containsExactly("0", "jwt-provider");
    assertBlocks(agent, "ConfigEntry.List", "'Kind':'jwt-provider'", list.get(2));
    assertThat(agent.call("Catalog.VirtualIPForService", "{'ServiceName':'db'}").asString())
        .isEmpty();
  }

  private static void assertBlocks(
      ImitatedAgent agent, String method, String fields, JsonNode meta) {
    assertThat(meta.path("Index").asLong()).isPositive();
    var call =
        (RunningCall)
            agent.start(method, "{%s,'MinQueryIndex':%s}".formatted(fields, meta.path("Index")));
    var waitsOrEnded = new CompletableFuture<Void>();
    call.whenIdle(() -> waitsOrEnded.complete(null));
    waitsOrEnded.join();
    assertThat(call).isNotDone();
    call.cancel(false);
  }

  @Test
  void answersThePeeringCallsWithTheirPermissionsAndOptions() throws Exception {
    try (var grpc = new GrpcSubscriber(server.serverPort)) {
      Map<String, String> web = Map.of("x-consul-token", WEB, "allow-stale", "true");
      GrpcSubscriber.Call list =
          grpc.call(PEERING + "PeeringList", new byte[0], Map.of("x-consul-token", "root"));
      assertThat(list.event()).containsExactly(16, 1);
      assertThat(list.status()).startsWith("OK");
      assertThat(grpc.call(PEERING + "PeeringList", new byte[0], web).status())
          .startsWith("UNKNOWN Permission denied");
      assertThat(grpc.call(BUNDLES, bundlesOf("db"), web).status())
          .startsWith("UNKNOWN Permission denied");
      assertThat(grpc.call(BUNDLES, bundlesOf("web")).status())
          .startsWith("UNKNOWN Permission denied");
      assertThat(grpc.call(BUNDLES, bundlesOf("web"), Map.of("max-query-time", "long")).status())
          .startsWith("INVALID_ARGUMENT");
      assertThat(grpc.call(PEERING + "Establish", new byte[0], web).status())
          .startsWith("UNIMPLEMENTED");

      int before = state.waitingQueries();
      GrpcSubscriber.Call waiting = grpc.call(BUNDLES, bundlesOf("web"), blocking("10m0s"));
      awaitWaiting(before + 1);
      waiting.cancel();
      awaitWaiting(before);
      assertThat(grpc.call(BUNDLES, bundlesOf("web"), blocking("1ms")).event())
          .containsExactly(8, 1);
    }
  }

  private void awaitWaiting(int count) {
    Await.until(
        Duration.ofSeconds(20),
        () -> state.waitingQueries() == count,
        () -> state.waitingQueries() + " queries wait instead of " + count);
  }

  private static Map<String, String> blocking(String wait) {
    return Map.of("x-consul-token", WEB, "min-query-index", "1", "max-query-time", wait);
  }
}
