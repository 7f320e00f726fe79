package org.consulkv.config.telemetry;

import java.time.Duration;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `telemetry.certificate`: reports about certificates that expire.
///
/// @param interval time between two examinations for the log
/// @param criticalDays remaining life below which an error is logged; likewise the other levels
public record CertificateTelemetryConfig(
    boolean enabled,
    Duration interval,
    int criticalDays,
    int warningDays,
    int infoDays,
    boolean excludeRenewed) {

  public CertificateTelemetryConfig {
    if (interval.toSeconds() < 1) {
      throw new ConfigException("telemetry.certificate.cache_duration must be at least 1s");
    }
  }

  static CertificateTelemetryConfig of(ConfigValues values) {
    return new CertificateTelemetryConfig(
        values.flag("telemetry.certificate.enabled"),
        values.duration("telemetry.certificate.cache_duration"),
        values.integer("telemetry.certificate.critical_threshold_days"),
        values.integer("telemetry.certificate.warning_threshold_days"),
        values.integer("telemetry.certificate.info_threshold_days"),
        values.flag("telemetry.certificate.exclude_auto_renewable"));
  }
}
