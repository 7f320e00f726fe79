package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.AlertRulesTest.find;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.app.Integration.Program;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// A real Prometheus scrapes a server with the job that the Prometheus Operator generates for the
/// chart's ServiceMonitor. A static target has the labels that Kubernetes discovery would give it.
@ProgramTier
@Timeout(180)
class ServiceMonitorTest {
  private static final String JOB = "consul-kv/infra/consul";
  private static final List<String> SERVICES = List.of("cart", "db", "web");

  /// The Operator's own relabelings come first, then those of the monitor.
  private static final String CONFIGURATION =
      """
      global: { scrape_interval: 1s, evaluation_interval: 1s }
      rule_files: [%s]
      scrape_configs:
        - job_name: serviceMonitor/infra/consul-server/0
          honor_labels: %s
          metrics_path: /v1/agent/metrics
          params: { format: [prometheus] }
          static_configs:
            - targets: ["127.0.0.1:%d"]
              labels:
                __meta_kubernetes_namespace: infra
                __meta_kubernetes_service_name: consul-server
                __meta_kubernetes_pod_name: consul-server-0
                __meta_kubernetes_pod_container_name: consul
          relabel_configs:
            - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
            - { source_labels: [__meta_kubernetes_service_name], target_label: service }
            - { source_labels: [__meta_kubernetes_pod_name], target_label: pod }
            - { source_labels: [__meta_kubernetes_pod_container_name], target_label: container }
            - { source_labels: [__meta_kubernetes_service_name], target_label: job }
            - { target_label: endpoint, replacement: http }
      %s
      """;

  /// An administrator can add such labels to all targets. Metrics have them too.
  private static final String SCRAPE_CLASS =
      """
      - { target_label: datacenter, replacement: west }
      - { target_label: node, replacement: worker-1 }
      - { target_label: kind, replacement: pod }
      """;

  private final int port = FreePort.next();

  @TempDir private Path folder = Path.of("");

  /// @param overrideHonorLabels the setting of the Operator's resource `Prometheus`. Without it,
  ///   the target also has the labels of a scrape class.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachFailingServiceHasItsOwnAlert(boolean overrideHonorLabels) throws Exception {
    String telemetry = "telemetry { prometheus_retention_time = \"9m\", disable_hostname = true }";
    try (var server = new TestAgent(telemetry);
        var http = HttpClient.newHttpClient()) {
      server.awaitRegistered();
      SERVICES.forEach(service -> flapAndFail(server, service));
      Program prometheus = start(server, overrideHonorLabels);
      try {
        Await.until(
            Duration.ofSeconds(80),
            () ->
                send(http, "ALERTS")
                    .matches("(?=.*ServiceDown)(?=.*InstanceCritical).*CheckFlapping.*"),
            () -> send(http, "ALERTS") + prometheus.output());

        for (String alert : List.of("ServiceDown", "InstanceCritical", "CheckFlapping")) {
          assertThat(labels(http, "service", "ALERTS{alertname='Consul" + alert + "'}"))
              .as(alert)
              .isEqualTo(SERVICES);
        }
        assertThat(labels(http, "kind", "ALERTS{alertname='ConsulCheckFlapping', service=''}"))
            .containsExactly("node");
        assertThat(query(http, "{job='" + JOB + "'}").toString())
            .contains("consul_health_keys")
            .doesNotContain("\"exported_");
        List<String> panels =
            Integration.json(Files.readString(PrometheusTest.DASHBOARD))
                .findValuesAsString("expr")
                .stream()
                .filter(query -> query.contains("by (service)"))
                .toList();
        assertThat(panels)
            .isNotEmpty()
            .allSatisfy(query ->
                assertThat(labels(http, "service", query.replace("$job", JOB)))
                    .isEqualTo(SERVICES));
      } finally {
        prometheus.kill();
      }
    }
  }

  /// With `overrideHonorLabels`, only the monitor's relabelings protect a label.
  @Test
  void theMonitorDropsEveryTargetLabelOfTheOperatorThatAMetricHas() throws Exception {
    String dropped = find("labeldrop, regex: \"?([\\w|]+)", monitor()).getFirst();

    assertThat(find("target_label: (\\w+)", CONFIGURATION + "target_label: instance"))
        .filteredOn(labelsOfMetrics()::contains)
        .isNotEmpty()
        .allMatch(label -> label.matches(dropped));
  }

  private static void flapAndFail(TestAgent server, String service) {
    for (int i = 0; i < 7; i++) {
      String registration =
          """
          {"Node": "%1$s", "Address": "10.0.0.8", "Service": {"Service": "%1$s"}, "Checks": [
            {"CheckID": "disk", "Name": "disk", "Status": "%2$s", "Output": "full"},
            {"CheckID": "up", "Name": "up", "ServiceID": "%1$s", "Status": "%2$s", "Output": "no"}]}
          """
              .formatted(service, i % 2 == 0 ? "critical" : "passing");
      assertThat(server.put("/v1/catalog/register", registration)).isEqualTo("200 true");
    }
  }

  private Program start(TestAgent server, boolean overrideHonorLabels) throws Exception {
    String monitor = monitor();
    String relabelings =
        (overrideHonorLabels ? "" : SCRAPE_CLASS)
            + String.join("\n", find("(- \\{ action: .*)", monitor))
                .replace("targetLabel", "target_label")
                .replace("sourceLabels", "source_labels");
    Files.writeString(
        folder.resolve("prometheus.yml"),
        CONFIGURATION.formatted(
            AlertRulesTest.RULES.toAbsolutePath(),
            monitor.contains("honorLabels: true") && !overrideHonorLabels,
            server.port,
            relabelings.indent(6)));
    return run(
        "prometheus",
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=data",
        "--web.listen-address=127.0.0.1:" + port);
  }

  private static List<String> labelsOfMetrics() throws IOException {
    List<String> lists = find("Labels: (.*)", ShellExamples.page("reference", "metrics.md"));
    return find("`(\\w+)`", lists.toString()).stream().distinct().toList();
  }

  private String monitor() throws IOException, InterruptedException {
    return run(
            "helm",
            "template",
            "consul",
            HelmValuesTest.CHART.toRealPath().toString(),
            "--namespace=infra",
            "--set=secure.enabled=false,monitoring.serviceMonitor.enabled=true",
            "--show-only=templates/monitoring.yaml")
        .exitsWith(0);
  }

  private Program run(String program, String... arguments) throws IOException {
    Path log = folder.resolve(program + ".log");
    var command = new ProcessBuilder(Programs.executable(program)).directory(folder.toFile());
    command.command().addAll(List.of(arguments));
    command.environment().put("HOME", folder.toString());
    return new Program(command.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  private List<String> labels(HttpClient http, String label, String query) {
    return query(http, query).findValuesAsString(label).stream().sorted().toList();
  }

  private JsonNode query(HttpClient http, String query) {
    String answer = send(http, query);
    assertThat(answer).as("%s", query).startsWith("{\"status\":\"success\"");
    return Integration.json(answer).path("data");
  }

  /// Returns the body of Prometheus' response, or the reason for having none.
  private String send(HttpClient http, String query) {
    String url = "http://127.0.0.1:" + port + "/api/v1/query?query=";
    return http.sendAsync(
            HttpRequest.newBuilder(URI.create(url + URLEncoder.encode(query, UTF_8))).build(),
            HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body)
        .exceptionally(Throwable::toString)
        .join();
  }
}
