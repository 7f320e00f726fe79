package org.consulkv.http.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.consulkv.server.format.json.Json;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.telemetry.metrics.MetricsDump.Gauge;
import org.consulkv.telemetry.metrics.MetricsDump.Summary;
import org.junit.jupiter.api.Test;

class MetricsEncoderTest {
  private final Random random = new Random(1);

  @Test
  void writesTheSameAsTheMappingWhateverCameBefore() {
    var encoder = new MetricsEncoder();
    for (int round = 0; round < 2_000; round++) {
      var dump =
          new MetricsDump("2026-01-01 00:00:00 +0000 UTC", gauges(), summaries(), summaries());
      assertThat(encoder.encode(dump))
          .isEqualTo(Json.bytes(false, json -> AgentJson.METRICS.write(json, dump)));
    }
  }

  private List<Gauge> gauges() {
    List<Gauge> gauges = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      gauges.add(new Gauge("g" + random.nextInt(2), random.nextInt(2) / 3.0, labels()));
    }
    return gauges;
  }

  private List<Summary> summaries() {
    List<Summary> summaries = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      summaries.add(new Summary("s", random.nextInt(2), 0.1, 1, 2, 3, 4, 5, labels()));
    }
    return summaries;
  }

  private Map<String, String> labels() {
    return random.nextBoolean() ? Map.of() : Map.of("service", "\"caf\u00e9\"");
  }
}
