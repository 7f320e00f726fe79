package org.consulkv.telemetry.metrics;

import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.Histogram;
import io.micrometer.core.instrument.distribution.NoopHistogram;
import io.micrometer.core.instrument.distribution.TimeWindowFixedBoundaryHistogram;
import io.micrometer.core.instrument.distribution.TimeWindowPercentileHistogram;
import io.micrometer.core.instrument.distribution.ValueAtPercentile;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.consulkv.ports.Clock;

/// The distribution of one sample for the Prometheus format, in nanoseconds: quantiles of the last
/// 10 to 20 seconds with an error of up to 6 %, and histogram buckets since the start.
///
/// Threading: recording is thread-safe; reading is guarded by [AgentMetrics].
final class Distribution {
  /// The upper bounds of the buckets. They are the same on all agents, so that histograms can be
  /// added up. Changing one breaks the queries of users.
  static final Duration[] BUCKETS =
      DoubleStream.of(0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 1_000, 5_000)
          .mapToObj(millis -> Duration.ofNanos((long) (millis * Series.NANOS_PER_MILLI)))
          .toArray(Duration[]::new);

  private static final DistributionStatisticConfig RECENT =
      DistributionStatisticConfig.builder()
          .percentiles(0.5, 0.9, 0.99)
          .expiry(Duration.ofSeconds(20))
          .bufferLength(2)
          .build()
          .merge(DistributionStatisticConfig.DEFAULT);

  /// Micrometer's histograms always have a time window, so this one has a window that never ends.
  private static final DistributionStatisticConfig CUMULATIVE =
      DistributionStatisticConfig.builder()
          .serviceLevelObjectives(Stream.of(BUCKETS).mapToDouble(Duration::toNanos).toArray())
          .expiry(Duration.ofDays(365_000))
          .bufferLength(1)
          .build()
          .merge(DistributionStatisticConfig.DEFAULT);

  private final MonotonicClock time;
  private final Histogram buckets;

  /// Created by the first value, because it takes 7 kB and most series never get one.
  private volatile Histogram quantiles = NoopHistogram.INSTANCE;

  Distribution(SampleMetric metric, Clock clock) {
    time = new MonotonicClock(clock);
    buckets =
        hasHistogram(metric)
            ? new TimeWindowFixedBoundaryHistogram(time, CUMULATIVE, false)
            : NoopHistogram.INSTANCE;
  }

  /// Whether a metric also has a histogram, which can be aggregated across agents. It costs 15
  /// series in Prometheus for each combination of labels, so only the main latencies have one.
  static boolean hasHistogram(Metric metric) {
    return switch (metric) {
      case SampleMetric.API_HTTP, SampleMetric.DNS_DOMAIN_QUERY -> true;
      case SampleMetric.KVS_APPLY, SampleMetric.TXN_APPLY, SampleMetric.CATALOG_REGISTER -> true;
      case SampleMetric.RAFT_COMMIT_TIME, SampleMetric.RPC_CONSISTENT_READ -> true;
      default -> false;
    };
  }

  void record(long nanos) {
    if (quantiles instanceof NoopHistogram) {
      createQuantiles();
    }
    quantiles.recordLong(Math.max(nanos, 1)); // a quantile of 0 means that there are no values
    buckets.recordLong(nanos);
  }

  private synchronized void createQuantiles() {
    if (quantiles instanceof NoopHistogram) {
      quantiles = new TimeWindowPercentileHistogram(time, RECENT, false);
    }
  }

  /// Returns the quantiles, which are 0 without recent values, and advances the time window.
  ///
  /// Call this in every interval. Micrometer advances a window by at most two intervals per call,
  /// so after a long pause it would discard new values until it has caught up.
  ValueAtPercentile[] quantiles() {
    return quantiles.takeSnapshot(0, 0, 0).percentileValues();
  }

  /// Returns the number of values up to each bound; nothing if the metric has no histogram.
  CountAtBucket[] buckets() {
    return buckets.takeSnapshot(0, 0, 0).histogramCounts();
  }

  /// Micrometer measures its windows in wall time, which can jump.
  private record MonotonicClock(Clock clock) implements io.micrometer.core.instrument.Clock {
    @Override
    public long wallTime() {
      return TimeUnit.NANOSECONDS.toMillis(clock.nanos());
    }

    @Override
    public long monotonicTime() {
      return clock.nanos();
    }
  }
}
