package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/// Transactions overwrite random keys of a [LargeCluster] while a [Bystander] uses its leader. Then
/// all servers are killed and started again.
record MillionKeys(int keys, int keysPerSecond, Duration duration) implements Workload {
  @Override
  public Measurement run(Setting setting) throws IOException {
    try (LargeCluster cluster = LargeCluster.start(setting.consul(), keys)) {
      List<ServerProcess> servers = cluster.servers().all();
      long term = cluster.term();
      double cpu = Throughput.cpuSeconds(servers);
      Bystander.Observation seen;
      double rate;
      long failed;
      try (Overwrites overwrites = cluster.overwrite(keysPerSecond);
          var bystander = new Bystander(cluster.servers().leader(), List.of())) {
        long endNanos = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() < endNanos) {
          LockSupport.parkNanos(endNanos - System.nanoTime());
        }
        seen = bystander.next();
        rate = overwrites.keysPerSecond();
        failed = seen.failed() + overwrites.failed();
      }
      for (ServerProcess server : servers) {
        server.checkAlive();
      }
      return Measurement.of(
          seen.writes().millisAt(0.999),
          "%d elections, %d failed requests; reads %s; writes %s | %.2f cores | %,.0f overwrites/s;"
              + " peak %.1f GB resident, %.1f GB on disk; all killed: %.1f s until the first read",
          cluster.term() - term,
          failed,
          describe(seen.reads()),
          describe(seen.writes()),
          (Throughput.cpuSeconds(servers) - cpu) / duration.toSeconds(),
          rate,
          cluster.peakBytes() / 1e9,
          cluster.servers().leader().diskBytes() / 1e9,
          restart(servers));
    }
  }

  private static String describe(Histogram latencies) {
    return String.format(
        Locale.ROOT,
        "p99 %.0f, p99.9 %.0f, slowest %.0f ms",
        latencies.millisAt(0.99),
        latencies.millisAt(0.999),
        latencies.maxMillis());
  }

  /// Returns the seconds until the first default read succeeds.
  private double restart(List<ServerProcess> servers) throws IOException {
    for (ServerProcess server : servers) {
      server.kill();
    }
    long start = System.nanoTime();
    for (ServerProcess server : servers) {
      server.restart();
    }
    var read = Requests.get("/v1/kv/" + LargeCluster.key(keys - 1));
    return (Client.awaitOk(servers.getFirst(), read) - start) / 1e9;
  }
}
