package org.consulkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.telemetry.metrics.Metric.Definition;
import org.consulkv.testkit.docs.GeneratedPage;
import org.junit.jupiter.api.Test;

/// Generates the reference of the metrics from their declarations.
class MetricsReferenceTest {
  private static final Path PAGE = Path.of("../../docs/reference/metrics.md");

  private static final List<Metric> METRICS =
      Stream.<Metric[]>of(CounterMetric.values(), SampleMetric.values(), GaugeMetric.values())
          .flatMap(Stream::of)
          .sorted(
              Comparator.comparing(
                  metric -> metric.definition().name(), String.CASE_INSENSITIVE_ORDER))
          .toList();

  /// @param names a regular expression for the first part of the names
  private record Topic(String heading, String names, String note) {
    boolean includes(Metric metric) {
      return metric.definition().name().matches("(" + names + ")(\\..*)?");
    }
  }

  private static final List<Topic> TOPICS =
      List.of(
          new Topic("Server health", "autopilot|server|members", "Only servers report these."),
          new Topic(
              "Overload",
              "admission",
              "Consul has none of these. The label `queue` is `writes`, `reads` or `long-reads` for"
                  + " what a server executes, and\n"
                  + "`forwarded-writes` or `forwarded-reads` for what any agent sends to a server."
                  + " See\n"
                  + "[overload](../guides/rate-limits.md#see-an-overload). These counters are also"
                  + " reported while they are 0."),
          new Topic(
              "Callers",
              "callers",
              "Each server reports [its heaviest callers](../guides/rate-limits.md), and the sum of"
                  + " the rest as `other`."),
          new Topic("Stored data", "state", "Each server reports its own copy."),
          new Topic(
              "Health of services, nodes and keys",
              "health",
"""
Each server counts its own copy of the data, and only when the metrics are read or exported. A server without valid
data omits all but `health.below_threshold`. Do not sum over servers.

| `status` | meaning, in the order of precedence |
| --- | --- |
| `maintenance` | the instance or its node is in maintenance mode, whatever its checks report |
| `critical` | a check has failed. For a key, also a named check that is missing, or an own check that is suspended |
| `starting` | a check has no first result, is in its grace period, or reports `The program is starting` |
| `warning`, `passing` | the worst status of the checks; `passing` without any |

The checks of a node count for its instances. A sidecar is a service of its own, and a health threshold changes no
status.

A check is flapping if its last five changes happened within ten minutes, until it has been steady for ten minutes by
the server's clock. Checks under maintenance do not count. A key's named checks count for their instance or node.

At most 500 services have series, with six each. Services that are `down` come first: they have a critical instance,
and no passing or warning one. Then come the `failing` ones, with a critical instance or a flapping check, and then
the rest; each group by name. Names beyond 256 characters lose their middle. The other gauges count all services.

Services and keys that were [removed while failing](health-checks.md#removed-while-failing) have gauges of their own.
Up to 500 further services have `health.service.outage`; the rest count as omitted and `down`.

Reading visits the failing checks and the health-checked keys, and of the passing instances only those of
services that have changed. The result is reused until health changes.\
"""),
          new Topic(
              "Keys, sessions, catalog and queries",
              "kv|kvs|txn|session|session_ttl|catalog|prepared-query",
              "After 2,000 series of `catalog.service.*`, further services and tags are counted"
                  + " without labels."),
          new Topic(
              "HTTP and DNS",
              "api|dns|client\\.api|client\\.rpc\\.error|cache",
              "The label `path` names the route, such as `v1_kv_` for all paths under `/v1/kv/`."),
          new Topic(
              "Agent cache and stale answers",
              "views|last_known",
              "Only client agents keep [materialized views and stale"
                  + " answers](../guides/outage.md)."),
          new Topic(
              "Shared watches",
              "watch",
              "Each agent that has a [shared watch](activity.md#shared-watches) reports these."),
          new Topic(
              "RPC",
              "rpc|client\\.rpc(?!\\.error)",
              "The label `limit_type` is `global/read` or `global/write`."),
          new Topic(
              "Raft",
              "raft",
              "Only servers report these. The label `peer_id` is the ID of a follower."),
          new Topic(
              "Applied commands",
              "fsm",
              "Every server applies every command. Commands that share a log entry get equal shares"
                  + " of its time."),
          new Topic(
              "Leader tasks",
              "leader|removal_brake|snapshot_agent",
              "Only servers of secondary datacenters report `leader.replication.*`. The status is 0"
                  + " on followers."),
          new Topic(
              "ACLs and certificates",
              "acl|audit|agent\\.tls|mesh|leaf-certs",
              "The agent that receives an HTTP request measures its duration."),
          new Topic(
              "Background tasks",
              "agent\\.task",
              "A failed task is retried. Failures are normal while there is no leader."),
          new Topic("Gossip", "memberlist|serf", "The label `network` is `lan` or `wan`."),
          new Topic(
              "Machine",
              "host",
              "These need `telemetry.enable_host_metrics`, and are measured every ten seconds. The"
                  + " label `path` is the data directory."),
          new Topic(
              "Process",
              "runtime|version|overflow",
              "These have Consul's names, and the closest values that the JVM offers."));

  private static final String INTRODUCTION =
      """
      <!-- Generated from the declarations of Metric: mvn test -pl agent/telemetry -am -Dtest=MetricsReferenceTest \
      -Dsurefire.failIfNoSpecifiedTests=false -Dgenerate=true -->
      # Metrics

      This page lists every metric of an agent. [Compatibility](compatibility.md#metrics) names the Consul metrics that are
      missing.

      `GET /v1/agent/metrics` returns the last completed interval of ten seconds as JSON. Until the first one ends, it
      returns the values so far, which can be a second old. With `?format=prometheus`, it
      returns the Prometheus text format, if you set `telemetry.prometheus_retention_time`. The
      [keys of `telemetry`](configuration.md#telemetry) also filter metrics and change the prefix `consul`.

      | type | in JSON | in Prometheus |
      | --- | --- | --- |
      | counter | count, sum and rate of the interval | a counter: the total since the start |
      | sample | count, sum, minimum, maximum, mean and deviation of the interval | a summary: `_sum` and `_count` since the start, and the quantiles 0.5, 0.9 and 0.99 of the last 10 to 20 seconds |
      | histogram | | in addition to the summary, a histogram since the start: `_seconds_bucket`, `_seconds_sum` and `_seconds_count` |
      | gauge | the value at the end of the interval; for callers and for counts by status, the current one | a gauge: the current value |

      Unlike quantiles, histograms can be [aggregated across agents](../guides/monitoring.md#histograms).

      Counters and samples appear once they have a value. If the Prometheus format or a
      [collector](../guides/monitoring.md#statsd-and-datadog) is configured, the name of a gauge has the node name after the
      prefix, as in `consul.web1.state.nodes`, unless you set `telemetry.disable_hostname`.
      Without either, and without that setting, the JSON repeats the gauges `runtime.*` with the machine's host name.

      On Linux, the Prometheus format also has the standard process metrics, without prefix or filter:
      `process_cpu_seconds_total`, `process_resident_memory_bytes`, `process_virtual_memory_bytes`, `process_open_fds`,
      `process_max_fds` and `process_start_time_seconds`.

      The tables show the names in JSON. For the name in Prometheus, replace each dot and dash with an underscore:
      `consul.leaf-certs.renewal.failed` becomes `consul_leaf_certs_renewal_failed`.
      """;

  @Test
  void thePageDescribesEveryMetric() throws IOException {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Topic topic : TOPICS) {
      page.append("\n## ").append(topic.heading()).append("\n\n").append(topic.note());
      page.append("\n\n| name | type (unit) | meaning |\n| --- | --- | --- |\n");
      METRICS.stream().filter(topic::includes).forEach(metric -> page.append(row(metric)));
    }

    GeneratedPage.check(PAGE, page.toString());
  }

  @Test
  void everyMetricHasOneTopicAndAMeaning() {
    assertThat(METRICS)
        .allSatisfy(metric -> {
          assertThat(TOPICS).filteredOn(topic -> topic.includes(metric)).hasSize(1);
          assertThat(metric.definition().meaning()).matches("[^\\\\\\n|]+\\.");
        });
  }

  @Test
  void namesAreUniqueInPrometheus() {
    assertThat(METRICS)
        .filteredOn(metric -> !metric.equals(SampleMetric.OVERFLOW))
        .extracting(metric -> PrometheusText.nameOf(metric.definition().name()))
        .doesNotHaveDuplicates();
  }

  private static String row(Metric metric) {
    Definition definition = metric.definition();
    String name = "consul." + definition.name();
    String type =
        switch (metric) {
          case CounterMetric _ -> "counter";
          case SampleMetric _ -> Distribution.hasHistogram(metric) ? "sample, histogram" : "sample";
          case GaugeMetric _ -> "gauge";
        };
    String labels =
        definition.labels().stream()
            .map(label -> "`" + label + "`")
            .collect(Collectors.joining(", "));
    return String.join(
            " | ",
            "| `" + name + "`",
            type + (definition.unit().isEmpty() ? "" : " (" + definition.unit() + ")"),
            definition.meaning() + (labels.isEmpty() ? "" : " Labels: " + labels + "."))
        + " |\n";
  }
}
