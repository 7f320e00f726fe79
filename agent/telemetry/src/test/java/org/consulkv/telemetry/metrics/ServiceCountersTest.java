package org.consulkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ServiceCountersTest {
  private final VirtualTime time = new VirtualTime();
  private final AgentMetrics metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);
  private final ServiceCounters counters = new ServiceCounters(metrics);

  @Test
  void countsByServiceAndByTags() {
    counters.count("web", List.of());
    counters.count("web", List.of("a"));
    counters.count("web", List.of("a", "b"));

    assertThat(counts())
        .containsExactly(
            "consul.catalog.service.query{service=web} 3",
            "consul.catalog.service.query-tag{service=web, tag=a} 1",
            "consul.catalog.service.query-tags{service=web, tags=a,b} 1");
  }

  @Test
  void countsServicesTogetherWhenThereAreTooMany() {
    for (int i = 0; i < ServiceCounters.MAX_COUNTERS / 2 + 5; i++) {
      counters.count("s" + i, List.of("t"));
    }
    assertThat(counts())
        .hasSize(ServiceCounters.MAX_COUNTERS + 2)
        .contains("consul.catalog.service.query{} 5", "consul.catalog.service.query-tag{} 5");
  }

  @Test
  void keepsNoLongLabels() {
    counters.count("s".repeat(257), List.of());
    counters.count("web", List.of("t".repeat(257)));
    assertThat(counts())
        .containsExactlyInAnyOrder(
            "consul.catalog.service.query{} 1",
            "consul.catalog.service.query{service=web} 1",
            "consul.catalog.service.query-tag{} 1");
  }

  private List<String> counts() {
    return metrics.dump().counters().stream().map(ServiceCountersTest::text).toList();
  }

  private static String text(MetricsDump.Summary one) {
    Map<String, String> labels = one.labels();
    return one.name() + labels + " " + (long) one.sum();
  }
}
