package org.consulkv.telemetry.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.telemetry.CertificateTelemetryConfig;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.telemetry.log.AgentLog;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class CertificateExpiryTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final VirtualTime time = new VirtualTime();
  private final AgentMetrics metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);

  @Test
  void logsOnceADayWithRisingSeverity() throws IOException {
    assertThat(levels(true, false, false)).containsExactly("INFO", "WARN", "ERROR", "ERROR");
    assertThat(metrics.dump().gauges()).singleElement().matches(gauge -> gauge.value() < 0);
  }

  @Test
  void doesNotWarnAboutARenewedCertificateUntilItHasExpired() throws IOException {
    assertThat(levels(true, true, false)).containsExactly("INFO", "INFO", "INFO", "ERROR");
    assertThat(out.toString(UTF_8)).contains("renewed automatically").containsOnlyOnce("expired");
  }

  @Test
  void canExcludeRenewedCertificatesFromTheLog() throws IOException {
    assertThat(levels(true, true, true)).isEmpty();
  }

  @Test
  void canBeDisabled() throws IOException {
    assertThat(levels(false, false, false)).isEmpty();
    assertThat(metrics.dump().gauges()).isEmpty();
  }

  /// Follows a certificate from four days before its end until just after it.
  private List<String> levels(boolean enabled, boolean renewed, boolean exclude)
      throws IOException {
    var config = new CertificateTelemetryConfig(enabled, Duration.ofSeconds(1), 1, 2, 3, exclude);
    Instant end = time.now().plus(Duration.ofDays(4));
    try (var _ = AgentLog.start(LogConfig.DEFAULT, new PrintStream(out, true, UTF_8), time)) {
      new CertificateExpiry(metrics, config, time)
          .monitor(GaugeMetric.AGENT_TLS_CERT_EXPIRY, () -> Optional.of(end), renewed);
      for (int halfDays = 0; halfDays <= 8; halfDays++) {
        time.advance(Duration.ofSeconds(20));
        time.moveWallClock(Duration.ofHours(12));
      }
    }
    return out.toString(UTF_8)
        .lines()
        .filter(line -> line.contains("a certificate"))
        .map(line -> line.substring(line.indexOf('[') + 1, line.indexOf(']')))
        .toList();
  }
}
