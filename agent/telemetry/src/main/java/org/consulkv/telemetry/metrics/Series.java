package org.consulkv.telemetry.metrics;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.DoubleAccumulator;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import org.consulkv.telemetry.metrics.MetricsDump.Summary;
import org.jspecify.annotations.Nullable;

/// The values that were recorded for one metric, in the current interval and since the start.
///
/// Threading: recording is thread-safe and contention-free; reading is guarded by [AgentMetrics].
final class Series {
  private static final double NANOS_PER_MILLI = 1e6;

  private final LongAdder count = new LongAdder();
  private final DoubleAdder sum = new DoubleAdder();
  private final DoubleAdder squares = new DoubleAdder();
  private final DoubleAccumulator min = new DoubleAccumulator(Math::min, Double.POSITIVE_INFINITY);
  private final DoubleAccumulator max = new DoubleAccumulator(Math::max, Double.NEGATIVE_INFINITY);
  private final @Nullable Quantiles quantiles;
  private final @Nullable Reservoir unexported;
  private double exportedSum;
  private long lastActiveNanos;
  private long earlierCount;
  private double earlierSum;

  /// @param distributed whether to record the distribution of the values, too
  /// @param exported whether to keep single durations for [#takeUnexportedValues]
  Series(boolean distributed, boolean exported, long nowNanos) {
    unexported = exported ? new Reservoir() : null;
    quantiles = distributed ? new Quantiles() : null;
    lastActiveNanos = nowNanos;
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
    if (quantiles != null) {
      quantiles.record(nanos);
    }
    if (unexported != null) {
      unexported.add(nanos / NANOS_PER_MILLI);
    }
  }

  /// Returns the durations since the previous call.
  Reservoir.Selection takeUnexportedValues() {
    return Objects.requireNonNull(unexported).take();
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
    if (quantiles != null) {
      quantiles.startInterval();
    }
  }

  /// Whether anything was recorded within the retention time.
  boolean isActive(long nowNanos, Duration retention) {
    return count.sum() > 0
        || (earlierCount > 0 && nowNanos - lastActiveNanos <= retention.toNanos());
  }

  /// A quantile of the last seconds in milliseconds; NaN without values.
  double quantile(double part) {
    return quantiles == null ? Double.NaN : quantiles.quantile(part);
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
    Summary summary(String name, Map<String, String> labels, Duration length) {
      double mean = sum / count;
      double variance = count > 1 ? (squares - sum * mean) / (count - 1) : 0;
      return new Summary(
          name,
          count,
          sum / length.toSeconds(),
          sum,
          min,
          max,
          mean,
          Math.sqrt(Math.max(variance, 0)),
          labels);
    }
  }
}
