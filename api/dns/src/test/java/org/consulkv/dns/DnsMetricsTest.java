package org.consulkv.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class DnsMetricsTest {
  private final VirtualTime time = new VirtualTime();
  private final AgentMetrics metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);
  private Duration lastContact = Duration.ZERO;

  @Test
  void countsAnswersWhileTheLastContactIsOlderThanFiveSeconds() {
    var dns =
        new DnsMetrics(metrics, "node1", () -> DnsConfig.DEFAULT, () -> lastContact, time.nanos());

    for (int seconds : new int[] {0, 5, 6, 0}) {
      lastContact = Duration.ofSeconds(seconds);
      time.advance(Duration.ofSeconds(1));
      dns.answered(false, time.nanos(), time.nanos());
      dns.answered(true, time.nanos(), time.nanos());
    }

    assertThat(metrics.dump().counters())
        .extracting(counter -> counter.name() + "=" + counter.sum())
        .containsExactly("consul.dns.stale_queries=2.0");
  }
}
