package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.faults.cluster.Change;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Fault;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.Voters;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.Load;
import org.consulkv.faults.workload.WatchedKeys;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Servers join and leave a cluster during a fault, with clients and watchers at the servers that
/// stay and at client agents.
@FaultTier
class MembershipChangeFaultsTest {
  private static final int CLIENTS = 9;
  private static final int WATCHERS = 12;

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<TestScale.MembershipFault> membershipFaults() {
    return TestScale.ofThisRun().membershipFaults();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("membershipFaults")
  void hasTheExpectedMembersAndLosesNoAcknowledgedWrite(TestScale.MembershipFault membershipFault) {
    try (Cluster cluster =
        Cluster.start(
            folder,
            membershipFault.servers(),
            scale.clientAgents(),
            this::withShortStabilization)) {
      Change change = membershipFault.change();
      Node leader = cluster.leader();
      // Faults affect the leader or the first of the other servers.
      Node leaver = change == Change.LEAVE ? leader : cluster.others(leader).getLast();
      boolean joins = change == Change.JOIN || change == Change.JOIN_INTERRUPTED;
      List<Node> staying =
          cluster.withClientAgents(joins ? cluster.nodes() : cluster.others(leaver));
      long seed = scale.seed() + membershipFault.number();
      try (Load load = Load.startOn(staying, CLIENTS, seed);
          WatchedKeys watched = WatchedKeys.start(staying, WATCHERS, seed)) {
        new Scenario(cluster, membershipFault.fault(), new RandomDelays(seed)).of(change, leaver);
        assertChanged(membershipFault, cluster, load);
        watched.awaitWrites(100);
        cluster.clientAgents().forEach(load::awaitEveryWorkloadThrough);
        load.stop();
        load.checkOn(cluster.withClientAgents(cluster.nodes()));
        Replicas.assertAgree(cluster.nodes());
        watched.assertAllSeeTheLast();
        assertThat(watched.violations()).isEmpty();
      }
    }
  }

  private NodeSettings withShortStabilization(NodeSettings settings) {
    return settings.with("autopilot", "{ server_stabilization_time = \"2s\" }");
  }

  private static void assertChanged(
      TestScale.MembershipFault membershipFault, Cluster cluster, Load load) {
    long start = System.nanoTime();
    Duration recovery = WriteAvailability.untilAllTakeWrites(cluster.nodes());
    Voters.awaitAllSee(cluster.nodes());
    Duration changed = Duration.ofNanos(System.nanoTime() - start);
    WriteAvailability.untilAllTakeWrites(cluster.nodes());
    System.out.printf(
        "%s: all accept writes %d ms after the fault was healed, members as expected after %d ms; "
            + "%d operations so far%n",
        membershipFault, recovery.toMillis(), changed.toMillis(), load.done());
  }

  /// Runs the change and the fault.
  private final class Scenario {
    private final Cluster cluster;
    private final Fault fault;
    private final RandomDelays delays;

    Scenario(Cluster cluster, Fault fault, RandomDelays delays) {
      this.cluster = cluster;
      this.fault = fault;
      this.delays = delays;
    }

    /// @param leaver the server that is removed or replaced, if any
    void of(Change change, Node leaver) {
      delays.pause(Duration.ofSeconds(1), Duration.ofSeconds(2));
      switch (change) {
        case JOIN -> join(() -> {});
        case JOIN_INTERRUPTED -> join(() -> killTwice(cluster.nodes().getLast()));
        case LEAVE -> {
          during(() -> assertThat(Shell.failure(leaver.command("leave"))).isEmpty());
          leaver.awaitExit();
          cluster.removeServer(leaver);
        }
        case REMOVE -> {
          leaver.kill();
          during(() -> remove(leaver));
          cluster.removeServer(leaver);
        }
        case REPLACE -> {
          leaver.kill();
          join(() -> {});
          cluster.removeServer(leaver);
        }
      }
    }

    private void join(Runnable meanwhile) {
      Node joiner = cluster.launchAdditionalServer();
      during(meanwhile);
      joiner.awaitServing();
    }

    private void killTwice(Node node) {
      for (int i = 0; i < 2; i++) {
        node.kill();
        node.launch();
        delays.pause(Duration.ZERO, Duration.ofSeconds(5));
      }
    }

    /// Retries until the server is removed, as an operator who sees an error would.
    private void remove(Node node) {
      String name = node.settings().name();
      Await.until(
          TimeLimits.HANG,
          () -> {
            Node leader = cluster.leader();
            return Voters.id(leader, name)
                .map(id -> leader.command("operator", "raft", "remove-peer", "-id=" + id))
                .map(Shell::failure)
                .filter(failure -> !failure.isEmpty())
                .isEmpty();
          },
          () -> name + " is removed" + cluster.tails());
    }

    /// Injects the fault, runs the change meanwhile, and heals the fault.
    private void during(Runnable change) {
      delays.pause(Duration.ZERO, Duration.ofSeconds(5));
      Runnable heal = fault.inject(cluster);
      delays.pause(Duration.ZERO, Duration.ofSeconds(1));
      change.run();
      delays.pause(scale.faultFrom(), scale.faultTo());
      heal.run();
    }
  }
}
