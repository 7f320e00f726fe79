package org.consulkv.telemetry.metrics;

import java.util.List;

/// A declared metric. [Metrics] records no others, and `docs/reference/metrics.md` is generated
/// from the declarations.
public sealed interface Metric permits CounterMetric, SampleMetric, GaugeMetric {
  Definition definition();

  /// @param name without the prefix, such as `kvs.apply`
  /// @param meaning plain text on one line, for the reference and the `# HELP` line of Prometheus
  /// @param labels the names of the labels, in the order in which callers pass their values
  record Definition(String name, String unit, String meaning, List<String> labels) {
    public Definition {
      labels = List.copyOf(labels);
    }
  }
}
