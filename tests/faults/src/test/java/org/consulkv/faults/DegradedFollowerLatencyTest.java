package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.disk.DiskFault;
import org.consulkv.faults.disk.FaultyDisk;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Prints the 99th percentiles of reads and writes with and without a degraded follower. They
/// depend on the machine, so the test only requires that the requests succeed.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
@LongFaultsOnly
@Isolated
class DegradedFollowerLatencyTest {
  /// A warm-up, and a measurement with and without each fault.
  private static final int PHASES = 7;

  private static final Duration PHASE =
      TimeSlice.ofThisRun()
          .cap(Duration.ofSeconds(PHASES * Long.getLong("faults.latency_seconds", 30)))
          .dividedBy(PHASES);
  private static final Duration PAUSE = Duration.ofMillis(10);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// Threading: thread-safe.
  private static final class Latencies {
    private final Queue<Long> nanos = new ConcurrentLinkedQueue<>();

    void measure(Runnable request) {
      long start = System.nanoTime();
      request.run();
      nanos.add(System.nanoTime() - start);
    }

    double percentile99Millis() {
      List<Long> sorted = nanos.stream().sorted().toList();
      return sorted.get(sorted.size() * 99 / 100) / 1e6;
    }
  }

  @Test
  void answersThroughEveryAgentWhileAFollowerIsDegraded() {
    try (var servers = new DiskCluster(folder, List.of())) {
      Cluster cluster = servers.cluster();
      Node client = cluster.startClientAgent(UnaryOperator.identity());
      Node leader = cluster.leader();
      Node degraded = cluster.others(leader).getFirst();
      Map<String, Node> agents =
          Map.of(
              "the leader",
              leader,
              "the degraded follower",
              degraded,
              "the other follower",
              cluster.others(leader).getLast(),
              "a client agent",
              client);
      measure(agents); // lets the compilers finish
      for (DiskFault fault : List.of(DiskFault.HUNG, DiskFault.SLOW, DiskFault.FULL)) {
        servers.awaitRecovered();
        Map<String, Latencies> healthy = measure(agents);
        fault.inject(degraded, new Random(1));
        fault.awaitReached(degraded);
        Map<String, Latencies> faulty = measure(agents);
        FaultyDisk.of(degraded).heal();
        healthy.forEach((name, latencies) -> {
          double before = latencies.percentile99Millis();
          double after = Objects.requireNonNull(faulty.get(name)).percentile99Millis();
          System.out.printf(
              "%s, %s: 99th percentile %.1f ms, healthy %.1f ms, ratio %.1f%n",
              fault, name, after, before, after / before);
        });
      }
    }
  }

  private static Map<String, Latencies> measure(Map<String, Node> agents) {
    Map<String, Latencies> results = new TreeMap<>();
    try (Repeater clients = new Repeater()) {
      agents.forEach((name, agent) -> {
        Kv kv = new Kv(agent.client());
        Latencies writes = results.computeIfAbsent("writes through " + name, _ -> new Latencies());
        Latencies reads = results.computeIfAbsent("reads through " + name, _ -> new Latencies());
        clients.repeat(
            PAUSE,
            () -> {
              writes.measure(() -> assertThat(kv.put("key", "value").get()).isTrue());
              reads.measure(() ->
                  assertThat(kv.get("key", Kv.ReadConsistency.DEFAULT).get().value())
                      .contains("value"));
            });
      });
      new RandomDelays(1).pause(PHASE, PHASE.plusMillis(1));
    }
    return results;
  }
}
