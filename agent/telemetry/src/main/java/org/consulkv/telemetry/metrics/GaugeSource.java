package org.consulkv.telemetry.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.consulkv.telemetry.metrics.Metrics.GaugeValues;
import org.jspecify.annotations.Nullable;

/// Gauges that are a function of one input, and are computed again only when it changes.
///
/// Threading: thread-safe. Concurrent readers may each compute the values.
final class GaugeSource<T> {
  private final Supplier<T> input;
  private final BiConsumer<T, GaugeValues> report;
  private volatile @Nullable Result<T> last;

  private record Result<T>(T input, GaugeReading gauges) {}

  GaugeSource(Supplier<T> input, BiConsumer<T, GaugeValues> report) {
    this.input = input;
    this.report = report;
  }

  GaugeReading read() {
    T now = input.get();
    Result<T> result = last;
    if (result == null || !now.equals(result.input())) {
      Map<SeriesName, Double> values = new LinkedHashMap<>(); // sources report in sorted runs
      report.accept(
          now,
          (metric, value, labels) ->
              values.merge(SeriesName.of(metric, labels), value, Double::sum));
      result = new Result<>(now, new GaugeReading(values));
      last = result;
    }
    return result.gauges();
  }
}
