package org.consulkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class AgentMetricsTest {
  private final VirtualTime time = new VirtualTime();

  @Test
  void keepsRatesMeansAndGaugesOfEachInterval() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    meters.sample(SampleMetric.API_HTTP, "GET", "v1_kv_").record(1);
    meters.sample(SampleMetric.API_HTTP, "PUT", "v1_kv_").record(1);
    meters.counter(CounterMetric.RAFT_APPLY).add(30);
    meters.sample(SampleMetric.KVS_APPLY).record(1_000_000);
    meters.sample(SampleMetric.KVS_APPLY).record(3_000_000);
    meters.gauge(GaugeMetric.STATE_NODES, () -> 7, "dc1");
    time.advance(Duration.ofSeconds(21));
    assertThat(meters.history().series())
        .containsEntry("http_requests", List.of(0.2f, 0f))
        .containsEntry("writes", List.of(3f, 0f))
        .containsEntry("kv_write_ms", List.of(2f, Float.NaN))
        .containsEntry("nodes", List.of(7f, 7f));
  }

  @Test
  void omitsAGaugeWhileItHasNoValue() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    double[] value = {Double.NaN};
    meters.gauge(GaugeMetric.AGENT_TLS_CERT_EXPIRY, () -> value[0]);
    assertThat(meters.dump().gauges()).isEmpty();
    value[0] = -1;
    assertThat(meters.dump().gauges()).extracting(MetricsDump.Gauge::value).containsExactly(-1.0);
  }

  @Test
  void dropsHistoryThatIsOlderThanAnHour() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    meters.counter(CounterMetric.RAFT_APPLY).add(30);
    time.advance(Duration.ofMinutes(90));
    assertThat(meters.history().times()).hasSize(360).isSorted().endsWith(time.now());
    assertThat(meters.history().series().get("writes")).hasSize(360).containsOnly(0f);
  }

  @Test
  void sumsUpTheValuesOfAnInterval() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    Sample sample = meters.sample(SampleMetric.KVS_APPLY);
    sample.record(1_000_000);
    sample.record(3_000_000);
    time.advance(Duration.ofSeconds(11));
    assertThat(meters.dump().samples())
        .containsExactly(
            new MetricsDump.Summary(
                "consul.kvs.apply", 2, 0.4, 4, 1, 3, 2, Math.sqrt(2), Map.of()));
    time.advance(Duration.ofSeconds(10));
    assertThat(meters.dump().samples()).isEmpty();
  }

  @Test
  void reportsValuesBeforeTheFirstIntervalEnds() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    meters.counter(CounterMetric.RPC_REQUEST).add(2);
    assertThat(meters.dump().counters())
        .singleElement()
        .returns(1L, MetricsDump.Summary::count)
        .returns(2.0, MetricsDump.Summary::sum);
  }

  @Test
  void reusesAReadingOfTheFirstIntervalForOneSecond() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    assertThat(meters.recentDump().counters()).isEmpty();
    meters.counter(CounterMetric.RPC_REQUEST).add(2);
    time.advance(Duration.ofMillis(999));
    assertThat(meters.recentDump().counters()).isEmpty();
    time.advance(Duration.ofMillis(1));
    assertThat(meters.recentDump().counters()).hasSize(1);
  }

  @Test
  void computesGaugesAgainOnlyWhenTheirInputChanges() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    int[] input = {1};
    int[] reports = {0};
    meters.gauge(GaugeMetric.AGENT_TLS_CERT_EXPIRY, () -> 7);
    meters.gauge(GaugeMetric.SERVER_SICK, () -> 9);
    meters.gauges(
        () -> input[0],
        (value, out) -> {
          reports[0]++;
          out.add(GaugeMetric.CALLERS_BUSY, value, "other");
        });
    time.advance(Duration.ofSeconds(10));
    assertThat(meters.recentDump()).isEqualTo(meters.recentDump());
    assertThat(reports[0]).isEqualTo(1);
    input[0] = 2;
    assertThat(meters.recentDump().gauges())
        .extracting(MetricsDump.Gauge::value)
        .containsExactly(7.0, 2.0, 9.0);
  }

  @Test
  void combinesNewMetricsBeyondTheLimit() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    meters.counter(CounterMetric.RPC_QUERY).add(1);
    for (int i = 1; i < AgentMetrics.MAX_METERS + 5; i++) {
      meters.counter(CounterMetric.CATALOG_SERVICE_QUERY, "/" + i).add(1);
    }
    meters.counter(CounterMetric.RPC_QUERY).add(1);
    assertThat(meters.dump().counters())
        .hasSize(AgentMetrics.MAX_METERS + 1)
        .anyMatch(sum -> sum.name().equals("consul.rpc.query") && sum.count() == 2)
        .anyMatch(sum -> sum.name().equals("consul.overflow") && sum.count() == 5);
  }

  @Test
  void listsRuntimeGaugesWithAndWithoutTheHostNameUnlessMetricsAreExported() {
    AgentMetrics meters = meters(TelemetryConfig.DEFAULT);
    ProcessGauges.register(meters);
    System.gc();
    time.advance(Duration.ofSeconds(5));

    assertThat(meters.dump().gauges())
        .filteredOn(gauge -> gauge.value() > 0)
        .extracting(MetricsDump.Gauge::name)
        .contains(
            "consul.runtime.alloc_bytes",
            "consul." + TelemetryConfig.DEFAULT.runtimeAlias() + ".runtime.alloc_bytes",
            "consul.runtime.heap_objects",
            "consul.runtime.malloc_count",
            "consul.runtime.free_count");
    assertThat(meters.dump().samples())
        .extracting(MetricsDump.Summary::name)
        .containsExactly("consul.runtime.gc_pause_ns");
  }

  @Test
  void addsTheHostNameToGauges() {
    AgentMetrics meters =
        meters(
            new TelemetryConfig(
                "consul",
                false,
                Duration.ofMinutes(1),
                List.of(),
                true,
                false,
                StatsdConfig.NONE,
                TelemetryConfig.DEFAULT.otlp(),
                TelemetryConfig.DEFAULT.certificates()));
    meters.gauge(GaugeMetric.RUNTIME_SYS_BYTES, () -> 1.5);
    assertThat(meters.dump().gauges())
        .containsExactly(new MetricsDump.Gauge("consul.node1.runtime.sys_bytes", 1.5, Map.of()));
  }

  @Test
  void filtersByTheLongestPrefix() {
    AgentMetrics meters =
        meters(
            new TelemetryConfig(
                "consul",
                true,
                Duration.ZERO,
                List.of("-consul.client", "+consul.client.rpc.f"),
                true,
                false,
                StatsdConfig.NONE,
                TelemetryConfig.DEFAULT.otlp(),
                TelemetryConfig.DEFAULT.certificates()));
    for (var name :
        List.of(
            CounterMetric.CLIENT_RPC_FAILED, CounterMetric.CLIENT_RPC, CounterMetric.RPC_QUERY)) {
      meters.counter(name).add(1);
    }
    assertThat(meters.dump().counters().stream().map(MetricsDump.Summary::name))
        .containsExactly("consul.client.rpc.failed", "consul.rpc.query");
  }

  @Test
  void writesPrometheusTextIfMetricsAreRetained() {
    assertThat(meters(TelemetryConfig.DEFAULT).prometheus()).isEmpty();
    AgentMetrics meters =
        meters(
            new TelemetryConfig(
                "consul",
                true,
                Duration.ofMinutes(1),
                List.of(),
                true,
                false,
                StatsdConfig.NONE,
                TelemetryConfig.DEFAULT.otlp(),
                TelemetryConfig.DEFAULT.certificates()));
    meters.gauge(GaugeMetric.SERVER_IS_LEADER, () -> 2);
    meters.counter(CounterMetric.CATALOG_SERVICE_QUERY, "GET").add(3);
    meters.counter(CounterMetric.CATALOG_SERVICE_QUERY, "P\"UT").add(1);
    meters.sample(SampleMetric.KVS_APPLY).record(1_500_000);
    time.advance(Duration.ofSeconds(25));
    meters.sample(SampleMetric.KVS_APPLY).record(500_000);
    assertThat(meters.prometheus())
        .hasValue(
            """
            # HELP consul_server_isLeader 1 if this server is the leader.
            # TYPE consul_server_isLeader gauge
            consul_server_isLeader 2
            # HELP consul_catalog_service_query Catalog requests for the instances of a service.
            # TYPE consul_catalog_service_query counter
            consul_catalog_service_query{service="GET"} 3
            consul_catalog_service_query{service="P\\"UT"} 1
            # HELP consul_kvs_apply Latency of key writes.
            # TYPE consul_kvs_apply summary
            consul_kvs_apply{quantile="0.5"} 0.49152
            consul_kvs_apply{quantile="0.9"} 0.49152
            consul_kvs_apply{quantile="0.99"} 0.49152
            consul_kvs_apply_sum 2
            consul_kvs_apply_count 2
            # HELP consul_kvs_apply_seconds Latency of key writes.
            # TYPE consul_kvs_apply_seconds histogram
            consul_kvs_apply_seconds_bucket{le="0.00025"} 0
            consul_kvs_apply_seconds_bucket{le="0.0005"} 1
            consul_kvs_apply_seconds_bucket{le="0.001"} 1
            consul_kvs_apply_seconds_bucket{le="0.0025"} 2
            consul_kvs_apply_seconds_bucket{le="0.005"} 2
            consul_kvs_apply_seconds_bucket{le="0.01"} 2
            consul_kvs_apply_seconds_bucket{le="0.025"} 2
            consul_kvs_apply_seconds_bucket{le="0.05"} 2
            consul_kvs_apply_seconds_bucket{le="0.1"} 2
            consul_kvs_apply_seconds_bucket{le="0.25"} 2
            consul_kvs_apply_seconds_bucket{le="1"} 2
            consul_kvs_apply_seconds_bucket{le="5"} 2
            consul_kvs_apply_seconds_bucket{le="+Inf"} 2
            consul_kvs_apply_seconds_sum 0.002
            consul_kvs_apply_seconds_count 2
            """);
  }

  @Test
  void estimatesQuantilesOfTheLastSeconds() {
    AgentMetrics meters =
        meters(
            new TelemetryConfig(
                "consul",
                true,
                Duration.ofMinutes(1),
                List.of(),
                true,
                false,
                StatsdConfig.NONE,
                TelemetryConfig.DEFAULT.otlp(),
                TelemetryConfig.DEFAULT.certificates()));
    Sample sample = meters.sample(SampleMetric.KVS_APPLY);
    for (int i = 1; i <= 100; i++) {
      sample.record(i * 1_000_000L);
    }
    for (String line : meters.prometheus().orElseThrow().lines().toList()) {
      if (line.contains("quantile")) {
        double part = Double.parseDouble(line.replaceAll(".*quantile=\"([^\"]*)\".*", "$1"));
        double value = Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
        assertThat(value).isBetween(part * 93, part * 107);
      }
    }
    time.advance(Duration.ofSeconds(30));
    assertThat(meters.prometheus().orElseThrow())
        .contains("consul_kvs_apply{quantile=\"0.5\"} NaN")
        .contains("consul_kvs_apply_count 100");
  }

  @Test
  void omitsInactiveMetricsFromThePrometheusText() {
    AgentMetrics meters =
        meters(
            new TelemetryConfig(
                "consul",
                true,
                Duration.ofMinutes(1),
                List.of(),
                true,
                false,
                StatsdConfig.NONE,
                TelemetryConfig.DEFAULT.otlp(),
                TelemetryConfig.DEFAULT.certificates()));
    meters.counter(CounterMetric.RPC_QUERY).add(1);
    meters.counter(CounterMetric.RAFT_RESTORE);
    time.advance(Duration.ofSeconds(50));
    assertThat(meters.prometheus())
        .hasValueSatisfying(
            text -> assertThat(text).contains("consul_rpc_query 1").doesNotContain("restore"));
    time.advance(Duration.ofSeconds(60));
    assertThat(meters.prometheus()).hasValue("");
    meters.counter(CounterMetric.RPC_QUERY).add(1);
    assertThat(meters.prometheus())
        .hasValueSatisfying(text -> assertThat(text).contains("consul_rpc_query 2"));
  }

  @Test
  void hasQuantilesAgainAfterALongPause() {
    AgentMetrics meters = meters(TestTelemetry.config("prometheus_retention_time = \"1m\""));
    Sample sample = meters.sample(SampleMetric.SERF_QUEUE_EVENT, "lan");
    sample.recordValue(5);
    time.advance(Duration.ofHours(1));
    sample.recordValue(0);

    assertThat(meters.prometheus().orElseThrow())
        .contains("quantile=\"0.5\"} 1.0E-6")
        .doesNotContain("NaN", "_bucket");
  }

  @Test
  void recordsWithoutAllocating() {
    AgentMetrics meters = meters(TestTelemetry.config("prometheus_retention_time = \"1m\""));
    meters.exportTo(new SimpleMeterRegistry());
    Sample sample = meters.sample(SampleMetric.API_HTTP, "GET", "v1_kv_");
    Metrics.Counter counter = meters.counter(CounterMetric.RPC_QUERY);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    sample.record(1_000);
    sample.record(100_000_000);

    long before = threads.getCurrentThreadAllocatedBytes();
    for (long i = 1; i <= 100_000; i++) {
      sample.record(i * 1_000);
      counter.add(1);
    }

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
  }

  private AgentMetrics meters(TelemetryConfig config) {
    return new AgentMetrics(config, "node1", time, time);
  }
}
