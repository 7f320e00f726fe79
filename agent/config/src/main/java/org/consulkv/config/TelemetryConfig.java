package org.consulkv.config;

import java.time.Duration;
import java.util.List;

/// `telemetry`.
///
/// @param prometheusRetention zero disables the Prometheus format
/// @param prefixFilter `+name` enables and `-name` disables all metrics with this prefix
/// @param filterDefault whether metrics that match no prefix are enabled
public record TelemetryConfig(
    String metricsPrefix,
    boolean disableHostname,
    Duration prometheusRetention,
    List<String> prefixFilter,
    boolean filterDefault) {

  public static final TelemetryConfig DEFAULT =
      new TelemetryConfig("consul", false, Duration.ZERO, List.of(), true);

  public TelemetryConfig {
    prefixFilter = List.copyOf(prefixFilter);
  }

  /// Returns these settings with the reloadable ones of a newer configuration.
  TelemetryConfig reloaded(TelemetryConfig newer) {
    return new TelemetryConfig(
        metricsPrefix, disableHostname, prometheusRetention, newer.prefixFilter, filterDefault);
  }
}
