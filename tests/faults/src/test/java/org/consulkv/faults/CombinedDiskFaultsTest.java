package org.consulkv.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Fault;
import org.consulkv.faults.disk.DiskFault;
import org.consulkv.faults.disk.FaultyDisk;
import org.consulkv.faults.disk.PowerCut;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// In each round, one server has a disk fault, and a crash or a partition follows before it has
/// recovered. The seed chooses the faults, the server, the damaged bytes and the pauses.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class CombinedDiskFaultsTest {
  private static final int ROUNDS_PER_CLUSTER = TestScale.isLong() ? 10 : 4;
  private static final List<Fault> CRASHES =
      List.of(Fault.LEADER_KILLED, Fault.FOLLOWER_KILLED, Fault.MAJORITY_KILLED, Fault.ALL_KILLED);
  private static final List<Fault> PARTITIONS =
      List.of(
          Fault.LEADER_CUT_OFF,
          Fault.FOLLOWER_CUT_OFF,
          Fault.LEADER_DEAF,
          Fault.LEADER_MUTE,
          Fault.RING,
          Fault.ALL_APART);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// The long form has each disk fault once. The short form has a sample of those that are reached
  /// at once.
  static List<Arguments> clusters() {
    long seed = TestScale.ofThisRun().seed();
    List<DiskFault> faults = new ArrayList<>(List.of(DiskFault.values()));
    faults.removeIf(fault -> fault.isLatent() && !TestScale.isLong());
    Collections.shuffle(faults, new Random(seed));
    return faults.stream()
        .gather(Gatherers.windowFixed(ROUNDS_PER_CLUSTER))
        .limit(TestScale.isLong() ? faults.size() : 1)
        .map(some -> Arguments.of(seed, some))
        .toList();
  }

  @ParameterizedTest(name = "seed {0}: {1}")
  @MethodSource("clusters")
  void losesNoAcknowledgedWriteAndRecovers(long seed, List<DiskFault> faults) {
    Random seeds = new Random(seed + faults.toString().hashCode());
    try (var servers = new DiskCluster(folder, faults)) {
      servers.underLoad(
          seed,
          () -> {
            for (int round : TimeSlice.ofThisRun().repetitions(2, faults.size())) {
              List<Fault> others = round % 2 == 0 ? CRASHES : PARTITIONS;
              Fault other = others.get(seeds.nextInt(others.size()));
              long hits = run(servers, faults.get(round), other, new Random(seeds.nextLong()));
              System.out.printf(
                  "%d of %d disk faults were reached, the last by %d calls%n",
                  round + 1, faults.size(), hits);
            }
          });
    }
  }

  /// @return the number of calls that reached the disk fault
  /// @throws AssertionError if there was none
  private static long run(DiskCluster servers, DiskFault fault, Fault other, Random random) {
    servers.prepare(fault);
    Cluster cluster = servers.cluster();
    Node leader = cluster.leader();
    Node degraded = random.nextBoolean() ? leader : cluster.others(leader).get(random.nextInt(2));
    System.out.printf(
        "%s on %s (the leader is %s), then %s%n",
        fault, degraded.settings().name(), leader.settings().name(), other);
    var delays = new RandomDelays(random.nextLong());
    fault.inject(degraded, random);
    fault.awaitReached(degraded);
    delays.pause(Duration.ZERO, Duration.ofSeconds(3));
    Runnable healOther = other.inject(cluster);
    // Damage on further servers may rightly need an operator if this one has damaged files.
    if (fault.hindersWrites()) {
      cluster.nodes().stream()
          .filter(server -> !server.isRunning())
          .forEach(server -> PowerCut.TEARS_WRITES.damage(server, random));
    }
    delays.pause(TestScale.ofThisRun().faultFrom(), TestScale.ofThisRun().faultTo());
    FaultyDisk.of(degraded).heal();
    delays.pause(Duration.ZERO, Duration.ofSeconds(1));
    healOther.run();
    fault.awaitRewritten(degraded);
    servers.awaitRecovered();
    return FaultyDisk.of(degraded).hits();
  }
}
