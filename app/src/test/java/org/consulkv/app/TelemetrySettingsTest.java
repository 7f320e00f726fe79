package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Monitors such as Netdata read from `/v1/agent/self` whether and under which names to scrape.
@ProcessTier
class TelemetrySettingsTest {
  @ParameterizedTest
  @CsvSource({
    "'', 0s, consul, false",
    "prometheus_retention_time = \"1h\" metrics_prefix = \"kv\" disable_hostname = true, 1h0m0s,"
        + " kv, true"
  })
  void showsTheSettingsInDebugConfig(
      String settings, String expiration, String prefix, boolean disablesHostname)
      throws IOException {
    try (TestAgent agent = new TestAgent("telemetry { " + settings + " }")) {
      var self = agent.client().get("/v1/agent/self").sendOk().object();
      var telemetry = self.object("DebugConfig").object("Telemetry");
      assertThat(telemetry.object("PrometheusOpts").text("Expiration")).isEqualTo(expiration);
      assertThat(telemetry.text("MetricsPrefix")).isEqualTo(prefix);
      assertThat(telemetry.isTrue("DisableHostname")).isEqualTo(disablesHostname);
    }
  }
}
