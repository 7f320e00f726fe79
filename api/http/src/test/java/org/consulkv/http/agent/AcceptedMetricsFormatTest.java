package org.consulkv.http.agent;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.http.agent.AgentRoutes.AcceptedMetricsFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AcceptedMetricsFormatTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "text/plain",
        "Text/Plain; version=0.0.4",
        "text/plain;q=0.2, */*;q=0.1",
        "application/json;q=0.5, text/plain",
        "application/openmetrics-text",
        "application/openmetrics-text; version=0.0.1,text/plain;version=0.0.4;q=0.5,*/*;q=0.1",
        "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.5,"
            + "text/plain;version=0.0.4;q=0.2,*/*;q=0.1",
        "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;q=0.6,"
            + "text/plain;version=0.0.4;q=0.3"
      })
  void isPrometheusForScrapers(String accept) {
    assertThat(AcceptedMetricsFormat.isPrometheus(accept)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "*/*",
        ";",
        ",,",
        "application/json",
        "application/json, text/plain, */*",
        "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8",
        "text/plain;q=0",
        "text/plain;q=0.3,application/json;q=0.4",
        "text/plainer"
      })
  void isJsonForEveryoneElse(String accept) {
    assertThat(AcceptedMetricsFormat.isPrometheus(accept)).isFalse();
  }
}
