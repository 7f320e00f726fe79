package org.consulkv.faults.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.node.Retry.succeed;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.Load;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Takes two datacenters with ACLs and TLS from the previous release to the current build, one
/// agent at a time. The [DiscoveryChecker] and the key workload run all the time.
///
/// The agents keep their periodic full sync, because a changed build would start without caches.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Isolated("its six agents would starve other tests")
@FaultTier
@LongFaultsOnly
class DiscoveryUpgradeTest {
  private static final int CLIENTS = 5;

  private final long seed = Long.getLong("faults.seed", 1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void upgradesTheServersFirstAndThenDowngrades() {
    Distribution older = Distribution.previous(folder);
    Deployment deployment = start(it -> Deployment.withAgentlessSetting(it).running(older));
    try (var checker = DiscoveryChecker.start(deployment, seed);
        Load load = Load.startOn(localAgents(deployment), CLIENTS, seed)) {
      List<Node> agents = concat(allServers(deployment), deployment.clients());
      restart(checker, agents, DiscoveryUpgradeTest::upgraded);
      restart(checker, agents.reversed(), it -> it.running(older));

      assertNothingIsLost(deployment, load);
    }
  }

  /// Both datacenters are at state version 2, because their last upgrade was not finalized.
  @Test
  void upgradesTheClientAgentsFirstAndThenFinalizes() {
    Distribution older = Distribution.previous(folder);
    Distribution oldest = Distribution.withSecondStateVersion(folder);
    Deployment deployment =
        start(it -> it.running(List.of("server1", "remote").contains(it.name()) ? oldest : older));
    try (var checker = DiscoveryChecker.startBeforeUpgrade(deployment, seed);
        Load load = Load.startOn(localAgents(deployment), CLIENTS, seed)) {
      restart(
          checker,
          concat(deployment.clients(), allServers(deployment).reversed()),
          DiscoveryUpgradeTest::upgraded);

      for (Node agent : List.of(deployment.clients().getFirst(), deployment.remote())) {
        assertThat(agent.client().get("/v1/activity").reply().status()).isEqualTo(400);
        succeed("finalize", () -> agent.client().post("/v1/operator/upgrade/finalize", ""));
        assertLogsAFailure(agent);
      }
      checker.startAgentlessInstances();
      checker.check(PartialFault.SERVER_RESTARTED);

      assertNothingIsLost(deployment, load);
    }
  }

  /// The logs are short, so that servers load and receive snapshots of the other release. A client
  /// agent that left would be removed from the catalog, with the sessions of the workload. With
  /// faster elections, TLS handshakes on a busy machine would keep the servers without a leader.
  private Deployment start(UnaryOperator<NodeSettings> release) {
    return Deployment.startSecured(
        folder,
        settings ->
            release
                .apply(settings)
                .with("leave_on_terminate", "false")
                .with("performance", "{ raft_multiplier = 5 }")
                .with("raft_snapshot_threshold", "100")
                .with("raft_snapshot_interval", "\"5s\"")
                .with("raft_trailing_logs", "50"));
  }

  private static NodeSettings upgraded(NodeSettings settings) {
    return Deployment.withAgentlessSetting(settings).running(Distribution.current());
  }

  private static void restart(
      DiscoveryChecker checker, List<Node> agents, UnaryOperator<NodeSettings> change) {
    agents.forEach(agent -> checker.restart(agent, change.apply(agent.settings())));
  }

  private static void assertLogsAFailure(Node agent) {
    String service = "{\"Name\":\"logged\",\"Check\":{\"TTL\":\"1h\",\"Status\":\"passing\"}}";
    Await.until(
        TimeLimits.HANG,
        () -> agent.client().get("/v1/activity") instanceof Answer.Reply it && it.status() == 200,
        () -> "the activity log begins" + agent.tail());
    succeed("register", () -> agent.client().put("/v1/agent/service/register", service));
    awaitRow(agent, "registered");
    succeed("fail", () -> agent.client().put("/v1/agent/check/fail/service:logged", ""));
    awaitRow(agent, "critical");
  }

  private static void awaitRow(Node agent, String state) {
    Await.until(
        TimeLimits.HANG,
        () -> rows(agent).findValuesAsText("To").contains(state),
        () -> "the activity log has a row with the state " + state + ": " + rows(agent));
  }

  private static JsonNode rows(Node agent) {
    return KvJson.tree(
        succeed("read the activity log", () -> agent.client().get("/v1/activity?service=logged")));
  }

  private static void assertNothingIsLost(Deployment deployment, Load load) {
    localAgents(deployment).forEach(load::awaitEveryWorkloadThrough);
    load.stop();
    load.check();
    Replicas.assertAgree(deployment.servers());
  }

  private static List<Node> allServers(Deployment deployment) {
    return concat(deployment.servers(), List.of(deployment.remote()));
  }

  private static List<Node> localAgents(Deployment deployment) {
    return concat(deployment.servers(), deployment.clients());
  }

  private static List<Node> concat(List<Node> first, List<Node> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
