package org.consulkv.faults.discovery;

import static org.consulkv.faults.node.Retry.succeed;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.workload.Load;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.UpgradeOnly;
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
@UpgradeOnly
class DiscoveryUpgradeTest {
  private static final int CLIENTS = 5;

  private final long seed = Long.getLong("faults.seed", 1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void upgradesTheServersFirstAndThenDowngrades() {
    Deployment deployment = start();
    try (var checker = DiscoveryChecker.start(deployment, seed);
        Load load = Load.startOn(localAgents(deployment), CLIENTS, seed)) {
      List<Node> agents = concat(allServers(deployment), deployment.clients());
      restart(checker, agents, Distribution.current());
      restart(checker, agents.reversed(), Distribution.previous());

      assertNothingIsLost(deployment, load);
    }
  }

  @Test
  void upgradesTheClientAgentsFirstAndThenFinalizes() {
    Deployment deployment = start();
    try (var checker = DiscoveryChecker.start(deployment, seed);
        Load load = Load.startOn(localAgents(deployment), CLIENTS, seed)) {
      restart(
          checker,
          concat(deployment.clients(), allServers(deployment).reversed()),
          Distribution.current());

      for (Node agent : List.of(deployment.clients().getFirst(), deployment.remote())) {
        succeed("finalize", () -> agent.client().post("/v1/operator/upgrade/finalize", ""));
      }
      checker.check(PartialFault.SERVER_RESTARTED);

      assertNothingIsLost(deployment, load);
    }
  }

  /// The logs are short, so that servers load and receive snapshots of the other release. A client
  /// agent that left would be removed from the catalog, with the sessions of the workload. With
  /// faster elections, TLS handshakes on a busy machine would keep the servers without a leader.
  private Deployment start() {
    return Deployment.startForUpgrade(
        folder,
        settings ->
            settings
                .with("leave_on_terminate", "false")
                .with("performance", "{ raft_multiplier = 5 }")
                .with("raft_snapshot_threshold", "100")
                .with("raft_snapshot_interval", "\"5s\"")
                .with("raft_trailing_logs", "50"));
  }

  private static void restart(DiscoveryChecker checker, List<Node> agents, Distribution release) {
    agents.forEach(agent -> checker.restart(agent, agent.settings().running(release)));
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
