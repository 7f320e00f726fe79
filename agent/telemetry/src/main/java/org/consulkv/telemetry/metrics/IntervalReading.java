package org.consulkv.telemetry.metrics;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.consulkv.telemetry.metrics.MetricsDump.Summary;
import org.jspecify.annotations.Nullable;

/// The values of one interval. They are sorted, filtered and named once, when somebody asks for
/// them.
///
/// Threading: guarded by [AgentMetrics].
final class IntervalReading {
  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss '+0000 UTC'", Locale.ROOT);

  final GaugeReading gauges;
  private final Instant start;
  private final List<Map.Entry<SeriesName, Series.Interval>> series;
  private @Nullable MetricNames namedBy;
  private @Nullable MetricsDump withoutGauges;

  /// @param series only those with values, in a list that this object may sort
  IntervalReading(
      Instant start, GaugeReading gauges, List<Map.Entry<SeriesName, Series.Interval>> series) {
    this.start = start;
    this.gauges = gauges;
    this.series = series;
  }

  /// @param current the gauges to list besides those of the interval
  MetricsDump dump(MetricNames names, List<GaugeReading> current) {
    if (withoutGauges == null || !names.equals(namedBy)) {
      withoutGauges = summarize(names);
      namedBy = names;
    }
    List<GaugeReading> all = new ArrayList<>(current);
    all.addFirst(gauges);
    return new MetricsDump(
        withoutGauges.timestamp(),
        GaugeReading.named(all, names),
        withoutGauges.counters(),
        withoutGauges.samples());
  }

  private MetricsDump summarize(MetricNames names) {
    series.sort(Map.Entry.comparingByKey());
    List<Summary> counters = new ArrayList<>();
    List<Summary> samples = new ArrayList<>();
    for (var one : series) {
      SeriesName name = one.getKey();
      MetricNames.Names its = names.of(name);
      if (its.passes()) {
        (name.metric() instanceof CounterMetric ? counters : samples)
            .add(one.getValue().summary(its.full(), name.labels()));
      }
    }
    String timestamp = TIMESTAMP.format(start.atZone(ZoneOffset.UTC));
    return new MetricsDump(timestamp, List.of(), counters, samples);
  }
}
