package org.consulkv.telemetry.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.telemetry.metrics.MetricsDump.Gauge;
import org.jspecify.annotations.Nullable;

/// The values of some gauges at one moment. They are named once, when somebody asks for them.
///
/// Threading: guarded by [AgentMetrics].
final class GaugeReading {
  final Map<SeriesName, Double> values;
  private @Nullable MetricNames namedBy;
  private SortedMap<String, List<Gauge>> byMetric = new TreeMap<>();

  GaugeReading(Map<SeriesName, Double> values) {
    this.values = values;
  }

  /// Returns the gauges that pass the filters and have a value, sorted. Most are sorted already.
  static List<Map.Entry<SeriesName, Double>> shown(List<GaugeReading> readings, MetricNames names) {
    List<Map.Entry<SeriesName, Double>> all = new ArrayList<>();
    for (GaugeReading reading : readings) {
      all.addAll(reading.values.entrySet());
    }
    all.removeIf(it -> it.getValue().isNaN() || !names.of(it.getKey()).passes());
    all.sort(Map.Entry.comparingByKey());
    return all;
  }

  /// Returns the [#shown] gauges with their aliases, in the order of the metrics.
  static List<Gauge> named(List<GaugeReading> readings, MetricNames names) {
    SortedMap<String, List<Gauge>> all = new TreeMap<>();
    for (GaugeReading reading : readings) {
      if (all.isEmpty()) {
        all.putAll(reading.byMetric(names)); // needs no comparisons
      } else {
        reading
            .byMetric(names)
            .forEach((metric, gauges) -> all.merge(metric, gauges, GaugeReading::concat));
      }
    }
    List<Gauge> gauges = new ArrayList<>();
    all.values().forEach(gauges::addAll);
    return gauges;
  }

  private static List<Gauge> concat(List<Gauge> first, List<Gauge> second) {
    List<Gauge> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }

  private SortedMap<String, List<Gauge>> byMetric(MetricNames names) {
    if (!names.equals(namedBy)) {
      byMetric = new TreeMap<>();
      for (var gauge : shown(List.of(this), names)) {
        SeriesName series = gauge.getKey();
        List<Gauge> gauges = byMetric.computeIfAbsent(series.name(), _ -> new ArrayList<>());
        MetricNames.Names its = names.of(series);
        gauges.add(new Gauge(its.shown(), gauge.getValue(), series.labels()));
        String alias = its.alias();
        if (alias != null) {
          gauges.add(new Gauge(alias, gauge.getValue(), series.labels()));
        }
      }
      namedBy = names;
    }
    return byMetric;
  }
}
