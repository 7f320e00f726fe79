package org.consulkv.telemetry.metrics;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// The agent's metrics. Callers should keep the results of [#counter] and [#sample], because
/// recording is fast, but looking them up is slow.
///
/// Components record through this interface, not through Micrometer, so that only declared metrics
/// exist, and an agent without the Prometheus format or an exporter does not load Micrometer (ADR
/// 0720).
///
/// Threading: thread-safe.
public interface Metrics {
  /// The counter with these values of its labels, in the order of the declaration.
  Counter counter(CounterMetric metric, String... labels);

  /// The sample with these values of its labels, in the order of the declaration.
  Sample sample(SampleMetric metric, String... labels);

  /// Registers a gauge whose value is read whenever metrics are read. The gauge is omitted while
  /// its value is NaN.
  void gauge(GaugeMetric metric, DoubleSupplier value, String... labels);

  /// Registers gauges whose labels have changing values. The source bounds their number, and
  /// reports no series that [#gauge] has registered.
  ///
  /// @param source called only when somebody reads or exports the metrics, and not for each
  ///   interval; by several threads at once
  default void gauges(Consumer<GaugeValues> source) {
    gauges(Object::new, (_, out) -> source.accept(out));
  }

  /// As [#gauges(Consumer)], for gauges that are a function of one value.
  ///
  /// @param input returns a value that does not change afterwards
  /// @param report not called again while the input is equal to the previous one
  <T> void gauges(Supplier<T> input, BiConsumer<T, GaugeValues> report);

  /// The last complete interval, or the first one so far, with the current values of [#gauges].
  MetricsDump dump();

  /// As [#dump], but the reading of the incomplete first interval can be up to a second old.
  default MetricsDump recentDump() {
    return dump();
  }

  /// Selected metrics of the last hour, whatever the filters of the configuration.
  MetricsHistory history();

  /// The metrics in Prometheus' text format, version 0.0.4; empty while the retention time is zero.
  Optional<String> prometheus();

  /// Receives the current values of gauges.
  interface GaugeValues {
    /// Values with equal labels are summed.
    void add(GaugeMetric metric, double value, String... labels);
  }

  /// Counts events.
  ///
  /// Threading: thread-safe, contention-free.
  interface Counter {
    void add(long amount);
  }

  /// Records durations or sizes.
  ///
  /// Threading: thread-safe, contention-free.
  interface Sample {
    /// Records a duration in nanoseconds, which is reported in milliseconds.
    void record(long nanos);

    /// Records a plain number, such as a size, which is reported unchanged.
    default void recordValue(long value) {
      record(Math.multiplyExact(value, 1_000_000));
    }
  }
}
