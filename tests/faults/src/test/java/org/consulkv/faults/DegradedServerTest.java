package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.disk.DiskFault;
import org.consulkv.faults.disk.FaultyDisk;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// One server of three has a disk fault, while clients use all of them.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
@Isolated
class DegradedServerTest {
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);

  /// Shorter than a sync of [DiskFault#VERY_SLOW]. One of any number of attempts must meet it.
  private static final Duration PROMPT = Duration.ofSeconds(1);

  private static final int CASES_PER_CLUSTER = 12;
  private static final List<Case> SHORT_FORM =
      List.of(
          new Case(DiskFault.HUNG_SYNCS, Role.LEADER),
          new Case(DiskFault.HUNG, Role.FOLLOWER),
          new Case(DiskFault.VERY_SLOW, Role.FOLLOWER),
          new Case(DiskFault.FULL, Role.LEADER),
          new Case(DiskFault.SLOW, Role.LEADER),
          new Case(DiskFault.READ_ONLY, Role.LEADER),
          new Case(DiskFault.FLIPPED_LOG_MIDDLE, Role.FOLLOWER),
          new Case(DiskFault.FLIPPED_LOG_END, Role.FOLLOWER),
          new Case(DiskFault.UNREADABLE_LOG, Role.LEADER));

  private final long seed = TestScale.ofThisRun().seed();
  private final Random random = new Random(seed);
  private final RandomDelays delays = new RandomDelays(seed);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  enum Role {
    LEADER,
    FOLLOWER
  }

  record Case(DiskFault fault, Role role) {
    @Override
    public String toString() {
      return fault + ":" + role;
    }
  }

  /// Returns the cases of each cluster. Those that need other settings have clusters of their own.
  static List<List<Case>> clusters() {
    String selected = System.getProperty("faults.disk", "");
    if (selected.isEmpty() && !TestScale.isLong()) {
      return List.of(SHORT_FORM);
    }
    return Stream.of(DiskFault.values())
        .flatMap(fault -> Stream.of(Role.values()).map(role -> new Case(fault, role)))
        .filter(one -> Pattern.compile(selected).matcher(one.toString()).find())
        .collect(Collectors.partitioningBy(one -> DiskCluster.needsOldFiles(one.fault())))
        .values()
        .stream()
        .flatMap(cases -> cases.stream().gather(Gatherers.windowFixed(CASES_PER_CLUSTER)))
        .toList();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("clusters")
  void theClusterContinuesAndTheServerReturns(List<Case> cases) {
    try (var servers = new DiskCluster(folder, cases.stream().map(Case::fault).toList())) {
      servers.underLoad(
          seed,
          () ->
              servers.withStaleReads(
                  () -> TimeSlice.ofThisRun().sample(cases).forEach(one -> run(servers, one))));
    }
  }

  private void run(DiskCluster servers, Case one) {
    servers.prepare(one.fault());
    Cluster cluster = servers.cluster();
    Node leader = cluster.leader();
    Node degraded =
        one.role() == Role.LEADER ? leader : cluster.others(leader).get(random.nextInt(2));
    List<Node> healthy = cluster.others(degraded);
    System.out.printf("%s: injecting into %s%n", one, degraded.settings().name());
    var longestMillis = new AtomicLong();
    long returnNanos;
    try (Repeater writer = new Repeater()) {
      writer.repeat(
          PROBE_PAUSE,
          () ->
              longestMillis.accumulateAndGet(
                  WriteAvailability.untilAllTakeWrites(healthy).toMillis(), Math::max));
      one.fault().inject(degraded, random);
      one.fault().awaitReached(degraded);
      if (one.fault().hindersWrites()) {
        awaitBypassed(cluster, degraded);
      }
      WriteAvailability.untilAllTakeWrites(healthy);
      delays.pause(Duration.ofSeconds(1), Duration.ofSeconds(TestScale.isLong() ? 15 : 2));
      FaultyDisk.of(degraded).heal();
      long healed = System.nanoTime();
      one.fault().awaitRewritten(degraded);
      servers.awaitRecovered();
      returnNanos = System.nanoTime() - healed;
    }
    System.out.printf(
        "%s: reached by %d calls; writes resumed within %d ms; the server returned after %d ms%n",
        one,
        FaultyDisk.of(degraded).hits(),
        longestMillis.get(),
        TimeUnit.NANOSECONDS.toMillis(returnNanos));
  }

  /// Waits until the server does not lead, admits its fault, and still serves its clients promptly.
  private static void awaitBypassed(Cluster cluster, Node degraded) {
    Await.until(
        TimeLimits.HANG,
        () -> !cluster.leader().equals(degraded),
        () -> "the leader steps down" + degraded.tail());
    Await.until(
        TimeLimits.HANG,
        () -> !DiskCluster.isReady(degraded),
        () -> "the server is not ready" + degraded.tail());
    Await.until(
        TimeLimits.HANG,
        () -> writesAndReadsPromptly(degraded),
        () -> "the server answers promptly" + degraded.tail());
  }

  private static boolean writesAndReadsPromptly(Node server) {
    String path = "/v1/kv/prompt/" + System.nanoTime();
    if (server.client().put(path, "new", PROMPT) instanceof Answer.Reply write
        && write.status() == 200
        && server.client().get(path + "?raw", PROMPT) instanceof Answer.Reply read
        && read.status() < 500) {
      assertThat(read.body()).isEqualTo("new");
      return true;
    }
    return false;
  }
}
