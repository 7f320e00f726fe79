package org.consulkv.config.telemetry;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import org.consulkv.base.collection.HashTables;
import org.consulkv.config.source.ConfigValues;

/// The OpenTelemetry collector to which metrics are sent.
///
/// @param endpoint the complete URL; empty for no export
/// @param headers often credentials, so neither [#toString] nor an error contains them
public record OtlpConfig(String endpoint, Map<String, String> headers, Duration interval) {
  public OtlpConfig {
    headers = HashTables.copyOf(headers);
  }

  static OtlpConfig of(ConfigValues values) {
    var config =
        new OtlpConfig(
            values.text("telemetry.otlp_endpoint"),
            values.map("telemetry.otlp_headers"),
            values.duration("telemetry.otlp_interval"));
    values.require(
        config.endpoint.isEmpty() || isUrl(config.endpoint),
        "telemetry.otlp_endpoint",
        "must be a URL such as http://host:4318/v1/metrics, with no user, query or _ in its host");
    config.headers.forEach((name, value) ->
        values.require(
            name.matches("[\\w.-]+") && value.matches("[ -~]*"),
            "telemetry.otlp_headers",
            "must have names of HTTP headers, and values in printable ASCII"));
    values.require(
        config.interval.toSeconds() >= 1, "telemetry.otlp_interval", "must be at least 1s");
    return config;
  }

  /// The URL is logged, so it must have no place for a secret.
  private static boolean isUrl(String text) {
    try {
      URI url = new URI(text);
      return text.matches("https?://[^@/]+/[^?#]+")
          && url.getHost() != null
          && url.getPort() <= 65535;
    } catch (URISyntaxException _) {
      return false;
    }
  }

  @Override
  public String toString() {
    return "OtlpConfig[" + endpoint + "]";
  }
}
