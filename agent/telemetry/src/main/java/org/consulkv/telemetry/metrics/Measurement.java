package org.consulkv.telemetry.metrics;

import java.math.BigDecimal;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// One value for a collector, which is one line in the protocols of StatsD.
///
/// @param name with the prefix, and for a gauge with the node's name unless that is disabled
/// @param plainName with the prefix only
/// @param rate the share of the series' values that are sent
record Measurement(SeriesName series, String name, String plainName, double value, double rate) {
  // Labels can come from requests. They must not end a field or a line.
  private static final Pattern NOT_IN_NAMES = Pattern.compile("[:|@#\\s\\p{Cntrl}]");
  private static final Pattern NOT_IN_TAGS = Pattern.compile("[,|\\p{Cntrl}]");

  /// StatsD has no labels, so their values extend the name.
  String statsd() {
    var extended = new StringJoiner(".").add(name);
    for (String label : series.metric().definition().labels()) {
      String text = series.labels().get(label);
      if (text != null && !text.isEmpty()) {
        extended.add(text);
      }
    }
    return line(extended.toString());
  }

  /// Labels become tags. The collector adds the name of the host.
  String dogstatsd(List<String> commonTags) {
    var tags = new StringJoiner(",", "|#", "").setEmptyValue("");
    commonTags.forEach(tag -> tags.add(tag(tag)));
    series.labels().forEach((label, it) -> tags.add(tag(it.isEmpty() ? label : label + ":" + it)));
    return line(plainName) + tags;
  }

  private static String tag(String text) {
    return NOT_IN_TAGS.matcher(text).replaceAll("_");
  }

  private String line(String fullName) {
    String type =
        switch (series.metric()) {
          case CounterMetric _ -> "|c";
          case SampleMetric _ -> "|ms";
          case GaugeMetric _ -> "|g";
        };
    String sampled = rate < 1 ? "|@" + decimal(rate) : "";
    return NOT_IN_NAMES.matcher(fullName).replaceAll("_") + ":" + decimal(value) + type + sampled;
  }

  /// Without an exponent, which some collectors refuse.
  private static String decimal(double number) {
    return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }
}
