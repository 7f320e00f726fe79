package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Fault;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.faults.workload.CheckedKeys;
import org.consulkv.faults.workload.Load;
import org.consulkv.faults.workload.WatchedKeys;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A cluster on separate hosts, with clients at every agent, during a sequence of faults.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class ClusterFaultsTest {
  private static final int CLIENTS = 12;
  private static final int WATCHERS = 30;

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<TestScale.FaultSequence> faultSequences() {
    return TestScale.ofThisRun().faultSequences();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("faultSequences")
  void losesNoAcknowledgedWriteAndStaysLinearizable(TestScale.FaultSequence sequence) {
    try (Cluster cluster =
        Cluster.start(folder, sequence.servers(), scale.clientAgents(), settings(sequence))) {
      runWithFaults(sequence, cluster, cluster.withClientAgents(cluster.nodes()));
    }
  }

  private static UnaryOperator<NodeSettings> settings(TestScale.FaultSequence sequence) {
    return sequence.shortLogs()
        ? settings ->
            withHistory(settings)
                .with("raft_snapshot_threshold", "200")
                .with("raft_snapshot_interval", "\"500ms\"")
                .with("raft_trailing_logs", "20")
        : ClusterFaultsTest::withHistory;
  }

  /// The limit is small, so that changes are dropped during the faults.
  private static NodeSettings withHistory(NodeSettings settings) {
    return settings.with("kv_history", "{ enabled = true, max_bytes = 1000000 }");
  }

  private void runWithFaults(TestScale.FaultSequence sequence, Cluster cluster, List<Node> agents) {
    List<Node> own = agents.stream().filter(Node::hasAdditions).toList();
    List<Node> ofConsul = agents.stream().filter(agent -> !agent.hasAdditions()).toList();
    try (Load load =
            Load.startWithHistoryOn(
                agents, CLIENTS, scale.seed(), Fault.fastestClockPercent(sequence.faults()));
        WatchedKeys watched = WatchedKeys.start(agents, WATCHERS, scale.seed());
        CheckedKeys checked = CheckedKeys.start(own, scale.seed())) {
      RandomDelays delays = new RandomDelays(scale.seed());
      for (Fault fault : TimeSlice.ofThisRun().each(sequence.faults())) {
        delays.pause(Duration.ofMillis(500), Duration.ofMillis(1_500));
        Runnable heal = fault.inject(cluster);
        delays.pause(scale.faultFrom(), scale.faultTo());
        heal.run();
        Duration recovery = WriteAvailability.untilAllTakeWrites(own);
        Duration later = WriteAvailability.untilAllTakeWrites(ofConsul);
        report(
            "%s, %d servers: all accept writes %d ms after the fault was healed, Consul's agent"
                + " %d ms later; %d operations so far",
            fault, sequence.servers(), recovery.toMillis(), later.toMillis(), load.done());
      }
      watched.awaitWrites(100);
      cluster.clientAgents().forEach(load::awaitEveryWorkloadThrough);
      load.stop();
      load.check();
      watched.assertAllSeeTheLast();
      assertThat(watched.violations()).isEmpty();
      checked.assertAllSeeThePassingKeys();
      Replicas.assertAgree(cluster.nodes());
    }
  }

  private static void report(String message, Object... values) {
    System.out.printf(message + "%n", values);
  }
}
