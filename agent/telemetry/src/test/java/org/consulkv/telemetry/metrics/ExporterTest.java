package org.consulkv.telemetry.metrics;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExporterTest {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final AgentMetrics metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "n1", time, time);

  @BeforeEach
  void connect() {
    metrics.exportTo(registry);
  }

  @Test
  void copiesEachKindOfMetricWithItsNameAndLabels() {
    metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "web").add(2);
    metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY).add(3);
    metrics.sample(SampleMetric.KVS_APPLY).record(1_500_000);
    metrics.sample(SampleMetric.SERF_MSGS_SENT, "lan").recordValue(70);
    metrics.gauge(GaugeMetric.STATE_NODES, () -> 7, "dc1");
    time.advance(AgentMetrics.EXPORT_INTERVAL);

    String queries = "consul.catalog.service.query";
    assertThat(registry.get(queries).tag("service", "web").counter().count()).isEqualTo(2);
    assertThat(registry.get(queries).tag("service", "").counter().count()).isEqualTo(3);
    Timer timer = registry.get("consul.kvs.apply").timer();
    assertThat(timer.totalTime(MILLISECONDS)).isEqualTo(1.5);
    assertThat(timer.takeSnapshot().histogramCounts()).hasSize(12);
    assertThat(registry.get("consul.serf.msgs.sent").summary().totalAmount()).isEqualTo(70);
    assertThat(registry.get("consul.state.nodes").tag("datacenter", "dc1").gauge().value())
        .isEqualTo(7);
  }

  @Test
  void removesTheGaugeOfALabelThatIsGone() {
    Map<String, Double> callers = new HashMap<>(Map.of("first", 1.0));
    metrics.gauges(
        out -> callers.forEach((name, value) -> out.add(GaugeMetric.CALLERS_BUSY, value, name)));
    time.advance(INTERVAL);
    callers.clear();
    callers.put("second", 2.0);
    time.advance(INTERVAL);

    assertThat(registry.getMeters())
        .extracting(meter -> meter.getId().getTag("caller"))
        .containsExactly("second");
  }

  @Test
  void dropsUnusedSeriesAndRestoresThemWithTheirNextValue() {
    Metrics.Sample sample = metrics.sample(SampleMetric.KVS_APPLY);
    sample.record(1);
    metrics.counter(CounterMetric.RPC_QUERY).add(1);
    time.advance(AgentMetrics.EXPORT_RETENTION);
    assertThat(names()).contains("consul.kvs.apply", "consul.rpc.query");

    time.advance(INTERVAL.multipliedBy(3));
    assertThat(names()).isEmpty();

    sample.record(1);
    assertThat(registry.get("consul.kvs.apply").timer().count()).isEqualTo(1);
  }

  @Test
  void followsTheFiltersAfterAReload() {
    Metrics.Sample sample = metrics.sample(SampleMetric.TXN_READ);
    sample.record(1);
    metrics.reload(TestTelemetry.config("prefix_filter = [\"-consul.txn\"]"));
    time.advance(INTERVAL);
    sample.record(1);
    assertThat(names()).isEmpty();

    metrics.reload(TelemetryConfig.DEFAULT);
    time.advance(INTERVAL);
    sample.record(1);
    assertThat(names()).containsExactly("consul.txn.read");
  }

  @Test
  void keepsRecordingIfTheRegistryRefusesAMeter() {
    registry.counter("consul.kvs.apply").increment();

    metrics.sample(SampleMetric.KVS_APPLY).record(1);

    assertThat(metrics.dump().samples()).hasSize(1);
  }

  @Test
  void leavesTheLastCountsButNoGaugeInAnOpenRegistry() {
    metrics.gauge(GaugeMetric.SERVER_IS_LEADER, () -> 1);
    time.advance(INTERVAL);
    metrics.counter(CounterMetric.RPC_QUERY).add(1);

    metrics.close();

    assertThat(names()).containsExactly("consul.rpc.query");
    assertThat(registry.isClosed()).isFalse();
  }

  private List<String> names() {
    return registry.getMeters().stream().map(meter -> meter.getId().getName()).toList();
  }
}
