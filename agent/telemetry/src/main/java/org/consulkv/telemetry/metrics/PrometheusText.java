package org.consulkv.telemetry.metrics;

import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.ValueAtPercentile;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Writes metrics in Prometheus' text format, version 0.0.4, under Consul's names. Micrometer's
/// registry for Prometheus would append `_total` to counters and `_seconds` to timers (ADR 0720).
///
/// Threading: confined to one thread.
///
/// @see "https://prometheus.io/docs/instrumenting/exposition_formats/"
final class PrometheusText {

  private final StringBuilder out = new StringBuilder();
  private String described = "";

  void gauge(String fullName, SeriesName name, double value) {
    line(describe(fullName, name.metric(), "gauge"), name.labels(), value);
  }

  /// Writes a counter, or a sample in its own unit, which is milliseconds for durations.
  void counterOrSummary(String fullName, Series series) {
    String shown =
        describe(fullName, series.name.metric(), series.isCounter() ? "counter" : "summary");
    if (series.isCounter()) {
      line(shown, series.name.labels(), series.totalSum());
      return;
    }
    if (series.distribution != null) {
      for (ValueAtPercentile quantile : series.distribution.quantiles()) {
        double value = quantile.value() == 0 ? Double.NaN : quantile.value(TimeUnit.MILLISECONDS);
        line(shown, with(series, "quantile", decimal(quantile.percentile())), value);
      }
    }
    line(shown + "_sum", series.name.labels(), series.totalSum());
    line(shown + "_count", series.name.labels(), (double) series.totalCount());
  }

  /// Writes a sample in seconds and under a name of its own, if it has a histogram.
  void histogram(String fullName, Series series) {
    if (series.distribution == null || !Distribution.hasHistogram(series.name.metric())) {
      return;
    }
    String shown = describe(fullName + "_seconds", series.name.metric(), "histogram");
    for (CountAtBucket bucket : series.distribution.buckets()) {
      String bound = decimal(bucket.bucket(TimeUnit.SECONDS));
      line(shown + "_bucket", with(series, "le", bound), bucket.count());
    }
    // A value is counted before it enters a bucket. Reading in the other order keeps this the
    // largest.
    double count = (double) series.totalCount();
    line(shown + "_bucket", with(series, "le", "+Inf"), count);
    line(shown + "_sum", series.name.labels(), series.totalSum() / 1000);
    line(shown + "_count", series.name.labels(), count);
  }

  private static Map<String, String> with(Series series, String label, String value) {
    Map<String, String> labels = new TreeMap<>(series.name.labels());
    labels.put(label, value);
    return labels;
  }

  /// Formats without an exponent, which some StatsD collectors refuse.
  static String decimal(double number) {
    return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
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

  private void line(String name, Map<String, String> labels, double value) {
    out.append(name);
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
