package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.util.Locale;
import java.util.StringJoiner;
import org.consulkv.benchmarks.load.Workload.Measurement;

/// The row for a series of large operations: how long each took, and what a [Bystander] saw.
///
/// Threading: confined to one thread.
final class OperationResults {
  private final StringJoiner lines = new StringJoiner("<br>");
  private double slowestStaleMillis;

  /// @param operation its name and duration
  /// @param suffix further figures, each after a comma
  void add(
      String operation, long elections, long failed, Bystander.Observation seen, String suffix) {
    slowestStaleMillis = Math.max(slowestStaleMillis, seen.staleReads().maxMillis());
    String line =
        String.format(
            Locale.ROOT,
            "%s, %d elections, %d failed requests, slowest stale read %.0f, read %.0f, write %.0f"
                + " ms%s",
            operation,
            elections,
            failed,
            seen.staleReads().maxMillis(),
            seen.reads().maxMillis(),
            seen.writes().maxMillis(),
            suffix);
    System.err.println(line);
    lines.add(line);
  }

  Measurement measurement(LargeCluster cluster) throws IOException {
    return Measurement.of(
        slowestStaleMillis,
        "slowest stale read %.0f ms | | %s; peak %.1f GB resident",
        slowestStaleMillis,
        lines,
        cluster.peakBytes() / 1e9);
  }
}
