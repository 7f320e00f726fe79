package org.consulkv.telemetry.metrics;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.DoubleAccumulator;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import org.consulkv.ports.Clock;
import org.consulkv.telemetry.metrics.MetricsDump.Summary;
import org.jspecify.annotations.Nullable;

/// The values that were recorded for one metric, in the current interval and since the start.
///
/// Threading: recording is thread-safe and contention-free; reading is guarded by [AgentMetrics].
final class Series {
  static final double NANOS_PER_MILLI = 1e6;

  private final LongAdder count = new LongAdder();
  private final DoubleAdder sum = new DoubleAdder();
  private final DoubleAdder squares = new DoubleAdder();
  private final DoubleAccumulator min = new DoubleAccumulator(Math::min, Double.POSITIVE_INFINITY);
  private final DoubleAccumulator max = new DoubleAccumulator(Math::max, Double.NEGATIVE_INFINITY);
  final SeriesName name;

  /// Only for samples, and only if the Prometheus format is enabled.
  final @Nullable Distribution distribution;

  private double exportedSum;
  private long lastActiveNanos;
  private long earlierCount;
  private double earlierSum;

  /// @param prometheus whether the Prometheus format is enabled
  Series(SeriesName name, boolean prometheus, Clock clock) {
    this.name = name;
    distribution =
        prometheus && name.metric() instanceof SampleMetric metric
            ? new Distribution(metric, clock)
            : null;
    lastActiveNanos = clock.nanos();
  }

  boolean isCounter() {
    return name.metric() instanceof CounterMetric;
  }

  void record(double value) {
    count.increment();
    sum.add(value);
    squares.add(value * value);
    min.accumulate(value);
    max.accumulate(value);
  }

  void recordNanos(long nanos) {
    record(nanos / NANOS_PER_MILLI);
    if (distribution != null) {
      distribution.record(nanos);
    }
  }

  /// Returns the sum of the values since the previous call.
  double takeUnexportedSum() {
    double earlier = exportedSum;
    exportedSum = totalSum();
    return exportedSum - earlier;
  }

  /// Starts the next interval of the distribution, and notes whether anything was recorded.
  void startInterval(long nowNanos) {
    if (count.sum() > 0) {
      lastActiveNanos = nowNanos;
    }
    if (distribution != null) {
      var _ = distribution.quantiles();
    }
  }

  /// Whether anything was recorded within the retention time.
  boolean isActive(long nowNanos, Duration retention) {
    return count.sum() > 0
        || (earlierCount > 0 && nowNanos - lastActiveNanos <= retention.toNanos());
  }

  /// Returns the values of the current interval.
  ///
  /// @param end whether to start the next interval
  Interval interval(boolean end) {
    if (!end) {
      return new Interval(count.sum(), sum.sum(), squares.sum(), min.get(), max.get());
    }
    Interval ended =
        new Interval(
            count.sumThenReset(),
            sum.sumThenReset(),
            squares.sumThenReset(),
            min.getThenReset(),
            max.getThenReset());
    earlierCount += ended.count;
    earlierSum += ended.sum;
    return ended;
  }

  /// The number of values since the start.
  long totalCount() {
    return earlierCount + count.sum();
  }

  /// The sum of the values since the start.
  double totalSum() {
    return earlierSum + sum.sum();
  }

  /// The values of one interval.
  record Interval(long count, double sum, double squares, double min, double max) {
    Summary summary(String name, Map<String, String> labels) {
      double mean = sum / count;
      double deviation =
          Math.sqrt(Math.max(count > 1 ? (squares - sum * mean) / (count - 1) : 0, 0));
      double rate = sum / (double) AgentMetrics.INTERVAL.toSeconds();
      return new Summary(name, count, rate, sum, min, max, mean, deviation, labels);
    }
  }
}
