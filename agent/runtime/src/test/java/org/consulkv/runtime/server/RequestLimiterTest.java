package org.consulkv.runtime.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.config.api.RequestLimitConfig;
import org.consulkv.config.api.RequestLimitConfig.Mode;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.RequestLimit.Kind;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class RequestLimiterTest {
  private final VirtualTime time = new VirtualTime();
  private RequestLimitConfig limits = RequestLimitConfig.DEFAULT;
  private final RequestLimiter limiter =
      new RequestLimiter(
          () -> limits, time, new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time));

  /// How many of 100 simultaneous requests are admitted.
  private int admitted(Kind kind) {
    int admitted = 0;
    for (int i = 0; i < 100; i++) {
      try {
        limiter.admit(kind, "op", "client");
        admitted++;
      } catch (ApiException e) {
        assertThat(e.kind()).isEqualTo(ErrorKind.TOO_MANY_REQUESTS);
      }
    }
    return admitted;
  }

  @Test
  void limitsReadsAndWritesSeparately() {
    limits = new RequestLimitConfig(Mode.ENFORCING, 10, 0.5);
    assertThat(admitted(Kind.READ)).isEqualTo(10);
    assertThat(admitted(Kind.WRITE)).isOne();
    time.advance(Duration.ofMillis(550));
    assertThat(admitted(Kind.READ)).isEqualTo(5);
    assertThat(admitted(Kind.WRITE)).isZero();
    time.advance(Duration.ofHours(1));
    assertThat(admitted(Kind.READ)).isEqualTo(10);
    assertThat(admitted(Kind.WRITE)).isOne();
  }

  @Test
  void aNegativeRateIsUnlimitedAndZeroAdmitsNothing() {
    limits = new RequestLimitConfig(Mode.ENFORCING, -1, 0);
    assertThat(admitted(Kind.READ)).isEqualTo(100);
    assertThat(admitted(Kind.WRITE)).isZero();
  }
}
