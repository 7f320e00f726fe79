package org.consulkv.config.telemetry;

import java.time.Duration;
import java.util.List;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.net.MachineName;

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
    boolean filterDefault,
    boolean hostMetrics,
    StatsdConfig collectors,
    OtlpConfig otlp,
    CertificateTelemetryConfig certificates) {

  public static final TelemetryConfig DEFAULT = of(ConfigValues.defaults());

  public TelemetryConfig {
    prefixFilter = List.copyOf(prefixFilter);
  }

  public static TelemetryConfig of(ConfigValues values) {
    return new TelemetryConfig(
        values.text("telemetry.metrics_prefix"),
        values.flag("telemetry.disable_hostname"),
        values.duration("telemetry.prometheus_retention_time"),
        values.texts("telemetry.prefix_filter"),
        values.flag("telemetry.filter_default"),
        values.flag("telemetry.enable_host_metrics"),
        StatsdConfig.of(values),
        OtlpConfig.of(values),
        CertificateTelemetryConfig.of(values));
  }

  /// Whether the names of gauges contain the node's name. As in Consul 1.10, they do so only if
  /// metrics are exported.
  public boolean namesNode() {
    return !disableHostname && (prometheusRetention.isPositive() || collectors.isEnabled());
  }

  /// The host name under which the JSON repeats the gauges `runtime.*`; empty for none. Consul 1.18
  /// and later put it into their names even if metrics are not exported.
  public String runtimeAlias() {
    return disableHostname || namesNode() ? "" : MachineName.VALUE;
  }
}
