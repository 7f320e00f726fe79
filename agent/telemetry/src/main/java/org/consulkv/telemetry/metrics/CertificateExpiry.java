package org.consulkv.telemetry.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.config.telemetry.CertificateTelemetryConfig;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Reports when certificates expire, in gauges and in the log.
public record CertificateExpiry(
    AgentMetrics metrics, CertificateTelemetryConfig config, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);
  private static final Duration FIRST_EXAMINATION = Duration.ofSeconds(10);

  /// Monitors one certificate. While there is none, the gauge is omitted, because any value could
  /// trigger alerts.
  ///
  /// @param renewed whether the agents renew it. Such a certificate can be short-lived, so it is no
  ///   reason for a warning before it has expired.
  public void monitor(GaugeMetric metric, Supplier<Optional<Instant>> expiry, boolean renewed) {
    if (!config.enabled()) {
      return;
    }
    metrics.gauge(
        metric, () -> expiry.get().map(end -> (double) left(end).toSeconds()).orElse(Double.NaN));
    if (!renewed || !config.excludeRenewed()) {
      metrics.after(FIRST_EXAMINATION, () -> examine(metric, expiry, renewed, null));
    }
  }

  /// Logs at most once for each remaining day.
  private void examine(
      GaugeMetric metric,
      Supplier<Optional<Instant>> expiry,
      boolean renewed,
      @Nullable Long earlierDays) {
    Instant end = expiry.get().orElse(null);
    Long days = end == null ? null : Math.floorDiv(left(end).toSeconds(), 86_400L);
    if (days != null && !days.equals(earlierDays)) {
      level(days, renewed)
          .ifPresent(level -> {
            var event =
                LOG.atLevel(level)
                    .addKeyValue("metric", metric.definition().name())
                    .addKeyValue("expires", end)
                    .addKeyValue("days_remaining", days);
            if (renewed && days >= 0) {
              event.log("a certificate is valid, and is renewed automatically");
            } else {
              event.log("a certificate expires soon, or has expired");
            }
          });
    }
    metrics.after(config.interval(), () -> examine(metric, expiry, renewed, days));
  }

  private Optional<Level> level(long days, boolean renewed) {
    if (days < 0 || (!renewed && days < config.criticalDays())) {
      return Optional.of(Level.ERROR);
    }
    if (!renewed && days < config.warningDays()) {
      return Optional.of(Level.WARN);
    }
    return days < config.infoDays() ? Optional.of(Level.INFO) : Optional.empty();
  }

  private Duration left(Instant end) {
    return Duration.between(clock.now(), end);
  }
}
