package org.consulkv.telemetry.metrics;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The answer of `/v1/agent/metrics`: the last complete interval of ten seconds.
///
/// @param timestamp start of the interval, as `2026-01-01 00:00:00 +0000 UTC`
public record MetricsDump(
    String timestamp, List<Gauge> gauges, List<Summary> counters, List<Summary> samples) {

  /// A value at one moment.
  public record Gauge(String name, double value, Map<String, String> labels) {
    // Written out because each scrape compares gauges, and the method that Java generates is slow
    // until it is compiled.

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Gauge that
          && Double.compare(value, that.value) == 0
          && name.equals(that.name)
          && labels.equals(that.labels);
    }

    @Override
    public int hashCode() {
      return Objects.hash(name, value, labels);
    }
  }

  /// The values that were recorded during the interval.
  public record Summary(
      String name,
      long count,
      double rate,
      double sum,
      double min,
      double max,
      double mean,
      double stddev,
      Map<String, String> labels) {}

  public MetricsDump {
    gauges = List.copyOf(gauges);
    counters = List.copyOf(counters);
    samples = List.copyOf(samples);
  }

  /// Returns one line for each gauge (`G`), counter (`C`) and sample (`S`), as the agent prints
  /// them after SIGUSR1.
  public String text() {
    StringBuilder text = new StringBuilder();
    gauges.forEach(
        gauge -> text.append(line('G', gauge.name(), gauge.labels(), decimal(gauge.value()))));
    counters.forEach(counter -> text.append(line('C', counter)));
    samples.forEach(sample -> text.append(line('S', sample)));
    return text.toString();
  }

  private String line(char type, Summary of) {
    String values =
        String.format(
            Locale.ROOT,
            "Count: %d Min: %.3f Mean: %.3f Max: %.3f Stddev: %.3f Sum: %.3f",
            of.count(),
            of.min(),
            of.mean(),
            of.max(),
            of.stddev(),
            of.sum());
    return line(type, of.name(), of.labels(), values);
  }

  private String line(char type, String name, Map<String, String> labels, String values) {
    String suffix = labels.isEmpty() ? "" : "." + String.join(".", labels.values());
    return "[" + timestamp + "][" + type + "] '" + name + suffix + "': " + values + "\n";
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.3f", value);
  }
}
