package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Fault;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A cluster of three loses its leader. The test prints how long writes pause, and leaves a limit
/// for that to the failover benchmark.
@Isolated
@FaultTier
class LeaderLossTest {

  private final TestScale scale = TestScale.ofThisRun();
  private final RandomDelays delays = new RandomDelays(scale.seed());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<Fault> losses() {
    return TestScale.ofThisRun().losses();
  }

  @ParameterizedTest
  @MethodSource("losses")
  void writesSucceedAfterTheLossAndAfterTheReturnOfTheLeader(Fault fault) {
    List<Duration> afterLoss = new ArrayList<>();
    List<Duration> afterReturn = new ArrayList<>();
    try (Cluster cluster = Cluster.start(folder, 3, UnaryOperator.identity())) {
      for (int _ : TimeSlice.ofThisRun().repetitions(1, scale.failovers())) {
        WriteAvailability.untilAllTakeWrites(cluster.nodes());
        delays.pause(Duration.ofMillis(500), Duration.ofMillis(1_500));
        List<Node> others = cluster.others(cluster.leader());
        Runnable heal = fault.inject(cluster);
        afterLoss.add(WriteAvailability.untilAllTakeWrites(others));
        delays.pause(Duration.ofMillis(500), Duration.ofMillis(1_500));
        heal.run();
        afterReturn.add(WriteAvailability.untilAllTakeWrites(cluster.nodes()));
      }
      Replicas.assertAgree(cluster.nodes());
    }
    System.out.printf(
        "%s: the other servers accept writes after %s (median of %s), all after %s once it is"
            + " healed (%s)%n",
        fault, median(afterLoss), afterLoss, median(afterReturn), afterReturn);
  }

  /// The election timeout is at its maximum, so that even a busy machine notices the crash first.
  @Test
  void theFollowersOfAKilledLeaderDoNotWaitForTheElectionTimeout() {
    try (Cluster cluster =
        Cluster.start(folder, 3, it -> it.with("performance", "{ raft_multiplier = 10 }"))) {
      Node agent = cluster.startClientAgent(UnaryOperator.identity());
      WriteAvailability.untilAllTakeWrites(cluster.withClientAgents(cluster.nodes()));
      Node leader = cluster.leader();

      leader.kill();
      WriteAvailability.untilAllTakeWrites(List.of(agent));

      assertThat(cluster.others(leader))
          .filteredOn(node -> node.log().contains("the leader's process has exited"))
          .hasSize(1);
    }
  }

  private static Duration median(List<Duration> times) {
    return times.stream().sorted().toList().get(times.size() / 2);
  }
}
