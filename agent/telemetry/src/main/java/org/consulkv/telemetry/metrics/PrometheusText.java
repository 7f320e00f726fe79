package org.consulkv.telemetry.metrics;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Writes metrics in Prometheus' text format, version 0.0.4, under Consul's names.
///
/// Threading: confined to one thread.
///
/// @see "https://prometheus.io/docs/instrumenting/exposition_formats/"
final class PrometheusText {
  private static final List<String> QUANTILES = List.of("0.5", "0.9", "0.99");

  private final StringBuilder out = new StringBuilder();
  private String described = "";

  void gauge(String fullName, SeriesName name, double value) {
    String shown = describe(fullName, name.metric(), "gauge");
    line(shown, "", name.labels(), value);
  }

  void counter(String fullName, SeriesName name, @Nullable Series meter) {
    if (meter != null) {
      String shown = describe(fullName, name.metric(), "counter");
      line(shown, "", name.labels(), meter.totalSum());
    }
  }

  void summary(String fullName, SeriesName name, @Nullable Series meter) {
    if (meter != null) {
      String shown = describe(fullName, name.metric(), "summary");
      for (String part : QUANTILES) {
        Map<String, String> labels = new TreeMap<>(name.labels());
        labels.put("quantile", part);
        line(shown, "", labels, meter.quantile(Double.parseDouble(part)));
      }
      line(shown, "_sum", name.labels(), meter.totalSum());
      line(shown, "_count", name.labels(), (double) meter.totalCount());
    }
  }

  @Override
  public String toString() {
    return out.toString();
  }

  static String nameOf(String fullName) {
    return fullName.replaceAll("[^a-zA-Z0-9_]", "_");
  }

  /// Starts the lines of a metric, once for all of its labels.
  private String describe(String fullName, Metric metric, String type) {
    String name = nameOf(fullName);
    if (!name.equals(described)) {
      described = name;
      out.append("# HELP ")
          .append(name)
          .append(' ')
          .append(metric.definition().meaning())
          .append('\n');
      out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }
    return name;
  }

  private void line(String name, String suffix, Map<String, String> labels, double value) {
    out.append(name).append(suffix);
    String separator = "{";
    for (Map.Entry<String, String> label : labels.entrySet()) {
      out.append(separator).append(label.getKey()).append("=\"");
      out.append(escape(label.getValue())).append('"');
      separator = ",";
    }
    out.append(labels.isEmpty() ? " " : "} ").append(number(value)).append('\n');
  }

  private static String escape(String text) {
    return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  private static String number(double value) {
    return value == Math.rint(value) && Math.abs(value) < 1e15
        ? Long.toString((long) value)
        : Double.toString(value);
  }
}
