package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.Voters;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.FileCorruption;
import org.consulkv.faults.node.Filesystem;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.faults.workload.Load;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Servers restart with other addresses, join, leave, lose the end of their log or run out of disk
/// space, while clients use the cluster.
@FaultTier
class ServerReplacementTest {
  private static final int CLIENTS = 9;
  private static final int DISK_MEBIBYTES = 64;

  private final TestScale scale = TestScale.ofThisRun();
  private final RandomDelays delays = new RandomDelays(scale.seed());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Cluster cluster() {
    return Cluster.start(folder, 3, UnaryOperator.identity());
  }

  /// For a server without clients that leaves and returns.
  private static NodeSettings withShortWaits(NodeSettings settings) {
    return settings
        .with("performance", "{ raft_multiplier = 5 leave_drain_time = \"200ms\" }")
        .with("autopilot", "{ server_stabilization_time = \"200ms\" }");
  }

  private static void awaitProgress(Load load, Cluster cluster) {
    long before = load.done();
    Await.until(
        TimeLimits.HANG, () -> load.done() > before + 200, () -> "answers" + cluster.tails());
  }

  private static void stopAndCheck(Load load, Cluster cluster) {
    awaitProgress(load, cluster);
    load.stop();
    load.check();
    Replicas.assertAgree(cluster.nodes());
  }

  @Test
  void continuesWhenAllServersRestartWithOtherAddresses() {
    // Always secured, so that every build tests Raft over TLS.
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings.secured(true));
        Load load = Load.startOn(cluster.nodes(), CLIENTS, scale.seed())) {
      awaitProgress(load, cluster);
      cluster.nodes().forEach(Node::kill);
      cluster.changeAddresses();
      cluster.nodes().forEach(Node::launch);
      cluster.nodes().forEach(Node::awaitServing);
      WriteAvailability.untilAllTakeWrites(cluster.nodes());
      stopAndCheck(load, cluster);
    }
  }

  @Test
  @LongFaultsOnly
  void aFourthServerJoinsAndTheLeaderLeaves() {
    try (Cluster cluster = cluster();
        Load load = Load.startOn(cluster.nodes().subList(0, 3), CLIENTS, scale.seed())) {
      awaitProgress(load, cluster);
      Node fourth = cluster.launchAdditionalServer();
      fourth.awaitServing();
      Voters.awaitAllSee(cluster.nodes());
      Node leader = cluster.leader();
      assertThat(leader.client().put("/v1/agent/leave", "").reply().status()).isEqualTo(200);
      leader.awaitExit();
      List<Node> left = cluster.others(leader);
      WriteAvailability.untilAllTakeWrites(left);
      Voters.awaitAllSee(left);
      // The clients of this server need it to finish; it returns as a new member.
      leader.start();
      stopAndCheck(load, cluster);
    }
  }

  /// Reads wait for a confirmation by the other server at the moment when it leaves.
  @Test
  void answersReadsWhileOneOfTwoServersLeavesAndReturns() {
    try (Cluster cluster = Cluster.start(folder, 2, ServerReplacementTest::withShortWaits)) {
      Node leader = cluster.leader();
      Node follower = cluster.others(leader).getFirst();
      try (Load load = Load.startOn(List.of(leader), CLIENTS, scale.seed())) {
        for (int _ : TimeSlice.ofThisRun().repetitions(1, scale.restarts())) {
          awaitProgress(load, cluster);
          assertThat(follower.client().put("/v1/agent/leave", "").reply().status()).isEqualTo(200);
          follower.awaitExit();
          awaitProgress(load, cluster);
          follower.start();
          Voters.awaitAllSee(cluster.nodes());
        }
        stopAndCheck(load, cluster);
      }
    }
  }

  @Test
  void repairsAFollowerWhoseLogWasTruncated() {
    try (Cluster cluster = cluster();
        Load load = Load.startOn(cluster.nodes(), CLIENTS, scale.seed())) {
      awaitProgress(load, cluster);
      Node follower = cluster.others(cluster.leader()).getFirst();
      follower.kill();
      Path log = follower.files(".*log_inprogress_.*").getLast();
      FileCorruption.truncate(log, FileCorruption.usedBytes(log) - 300);
      follower.start();
      WriteAvailability.untilAllTakeWrites(cluster.nodes());
      stopAndCheck(load, cluster);
    }
  }

  @Test
  @LongFaultsOnly
  void acceptsWritesWhileTheDiskOfAFollowerIsFull() {
    try (Disks disks = new Disks(folder);
        Cluster cluster = disks.cluster();
        Load load = Load.startOn(cluster.nodes(), CLIENTS, scale.seed())) {
      awaitProgress(load, cluster);
      Node follower = cluster.others(cluster.leader()).getFirst();
      Path filler = disks.fill(follower);
      awaitProgress(load, cluster);
      WriteAvailability.untilAllTakeWrites(cluster.others(follower));
      assertThat(filler.toFile().delete()).isTrue();
      WriteAvailability.untilAllTakeWrites(cluster.nodes());
      stopAndCheck(load, cluster);
    }
  }

  @Test
  @LongFaultsOnly
  void losesNoWriteWhenTheDiskOfTheLeaderIsFull() {
    try (Disks disks = new Disks(folder);
        Cluster cluster = disks.cluster();
        Load load = Load.startOn(cluster.nodes(), CLIENTS, scale.seed())) {
      awaitProgress(load, cluster);
      Path filler = disks.fill(cluster.leader());
      delays.pause(Duration.ofSeconds(4), Duration.ofSeconds(6));
      assertThat(filler.toFile().delete()).isTrue();
      WriteAvailability.untilAllTakeWrites(cluster.nodes());
      stopAndCheck(load, cluster);
    }
  }

  /// Mounts a small file system for each server.
  private static final class Disks implements AutoCloseable {
    private final Path folder;
    private final Map<String, Filesystem> disks = new TreeMap<>();

    Disks(Path folder) {
      this.folder = folder;
    }

    Cluster cluster() {
      return Cluster.start(folder, 3, this::withDisk);
    }

    private NodeSettings withDisk(NodeSettings settings) {
      Path root = folder.resolve("disk-" + settings.name());
      disks.put(settings.name(), Filesystem.inMemory(root, DISK_MEBIBYTES));
      return settings.in(root.resolve("data"));
    }

    /// @return the file that uses the free space
    Path fill(Node node) {
      Filesystem disk = disks.get(node.settings().name());
      return Objects.requireNonNull(disk).fill(0);
    }

    @Override
    public void close() {
      disks.values().forEach(Filesystem::close);
    }
  }
}
