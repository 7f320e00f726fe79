package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.AlertRulesTest.find;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.app.Integration.Program;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// A real Prometheus scrapes three servers and a client agent with TLS and access control, as
/// docs/guides/monitoring.md describes. Only the addresses and intervals are changed.
@ProgramTier
@Timeout(660)
class PrometheusTest {
  static final Path DASHBOARD = Path.of("src/dist/share/grafana-servers.json");
  private static final Duration PAUSE = Duration.ofMillis(500);

  /// One limit for all steps, because a busy machine can delay a single one by minutes.
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /// These depend on the disk and the load of the machine.
  private static final String OF_THE_MACHINE = "ConsulDiskNearlyFull|ConsulSlowWrites";

  private final Path folder;
  private final TestCluster cluster;
  private final String guide = Files.readString(AlertRulesTest.GUIDE);
  private final JsonNode dashboard = Integration.json(Files.readString(DASHBOARD));
  private final int port = FreePort.next();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final long startedNanos = System.nanoTime();
  private @Nullable Program prometheus;

  PrometheusTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() throws IOException {
    if (prometheus != null) {
      prometheus.kill();
    }
    http.shutdownNow();
    cluster.close();
  }

  /// One scenario, because starting the cluster takes most of the time.
  @Test
  void theDashboardAndTheRulesDescribeARealCluster() throws Exception {
    new TestCertificateAuthority(folder).certify("agent", "server.dc1.consul");
    TestAgent server = start("s1", TestCluster.SERVER);
    start("s2", TestCluster.SERVER);
    start("s3", TestCluster.SERVER);
    await("a leader", () -> server.get("/v1/status/leader"), leader -> leader.contains(":"));
    await("a write", () -> server.put("/v1/kv/a?token=root", "1"), "200 true"::equals);
    // Each PAUSE permits one call, and even slow requests exceed that.
    TestAgent client =
        start("c1", TestCluster.CLIENT + " limits { rpc_rate = 2 rpc_max_burst = 1 }");
    startPrometheus(server);
    breakAServiceAndAKey(server);

    // A query with a fallback returns data even if a name is wrong, so the names are queried too.
    Set<String> queries = new TreeSet<>(dashboardQueries());
    assertThat(queries).hasSizeGreaterThanOrEqualTo(dashboard.path("panels").size());
    queries.addAll(find("\\b(consul_\\w+)", queries + Files.readString(AlertRulesTest.RULES)));
    queries.add(documented("(histogram_quantile.*)") + " > 0");
    queries.remove("consul_health_service_outage"); // has no series until a service is removed
    // A server's refusal is an answer. Calls only fail when the servers are gone.
    List<String> ofFailedCalls = new ArrayList<>(queries);
    ofFailedCalls.removeIf(query -> !query.contains("consul_client_rpc_failed"));
    ofFailedCalls.forEach(queries::remove);
    await(
        "data for these queries",
        () -> {
          use(server, client);
          queries.removeIf(this::hasData);
          return queries;
        },
        Collection::isEmpty);
    assertThat(dashboardVariables()).containsExactly(List.of("consul-kv"), servers());

    awaitAlerts(
        "ConsulServiceDown",
        "ConsulInstanceCritical",
        "ConsulNodeCritical",
        "ConsulKeyCritical",
        "ConsulCheckFlapping");
    assertThat(labels("service", "ALERTS{alertname='ConsulServiceDown'}")).containsExactly("db");
    server.put("/v1/catalog/deregister?token=root", "{\"Node\":\"broken\"}");
    assertThat(server.answer("DELETE", "/v1/kv/checked?token=root", "")).isEqualTo("200 true");
    assertThatOutagesLastUntilTheyAreDismissed(server, client);
    await("no alert", this::alerts, List::isEmpty);
    await(
        "a scrape of each server without the service",
        () -> labels("service", "consul_health_service_instances"),
        services -> !services.contains("db"));
    assertThat(get("rules").findValuesAsString("health")).isNotEmpty().containsOnly("ok");

    cluster.stop(cluster.follower());
    awaitAlerts("ConsulNoFailureTolerance", "ConsulServerUnhealthy", "ConsulScrapeFailing");

    cluster.stop(cluster.agents().get(1));
    awaitAlerts("ConsulNoLeader");

    cluster.stop(server);
    awaitAlerts("ConsulNoServerMetrics");
    await(
        "data for these queries",
        () -> {
          client.get("/v1/kv/a?token=root");
          ofFailedCalls.removeIf(this::hasData);
          return ofFailedCalls;
        },
        Collection::isEmpty);
  }

  /// The service `db` was just removed while it was failing.
  private void assertThatOutagesLastUntilTheyAreDismissed(TestAgent server, TestAgent client) {
    assertThat(server.put("/v1/kv/pool/a?token=root&check-ttl=1h", "1")).isEqualTo("200 true");
    assertThat(server.put("/v1/kv-heartbeat/pool/a?token=root&status=critical", ""))
        .startsWith("200");
    assertThat(server.answer("DELETE", "/v1/kv/pool/a?token=root", "")).isEqualTo("200 true");
    await(
        "the outage of the key on each server",
        () -> labels("instance", "consul_health_outages{kind='key'} == 1"),
        servers()::equals);
    List<String> expected = List.of("ConsulKeyCritical", "ConsulServiceDown");
    await("only the alerts of the outages", this::alerts, expected::equals);
    assertThat(labels("service", "ALERTS{alertname='ConsulServiceDown'}")).containsExactly("db");

    assertThat(server.consul("health", "-token=root", "-dismiss", "db")).startsWith("Dismissed");
    await(
        "a dismissal through the client agent",
        () -> client.put("/v1/health/outages/dismiss?token=root&key=pool/a", ""),
        answer -> answer.startsWith("200"));
  }

  private TestAgent start(String name, String role) throws IOException {
    String ofServer =
        """
        snapshot_agent { snapshot { interval = "1h" } } connect { enabled = true }
        acl { tokens { dns = "root" } } consul_clients { enabled = true }
        """;

    return cluster.start(
        name,
        """
        %2$s %3$s %4$s
        acl { enabled = true default_policy = "deny" }
        acl { tokens { initial_management = "root" agent = "root" } }
        ports { https = HTTPS }
        log_file = "%1$s/%5$s.log"
        tls { defaults {
          ca_file = "%1$s/ca.pem" cert_file = "%1$s/agent.pem" key_file = "%1$s/agent-key.pem"
        } }
        """
            .formatted(
                folder,
                role,
                role.equals(TestCluster.SERVER) ? ofServer : "",
                documented("(?s)```hcl\n(telemetry.*?)```"),
                name));
  }

  private void startPrometheus(TestAgent server) throws IOException {
    String rules = documented("-name=prometheus -rules='(.*)'");
    assertThat(
            server.consul(
                "acl", "policy", "create", "-token=root", "-name=prometheus", "-rules=" + rules))
        .startsWith("ID");
    String token =
        server.consul(
            "acl", "token", "create", "-token=root", "-policy-name=prometheus", "-format=json");
    Files.writeString(
        folder.resolve("consul.token"), Integration.json(token).path("SecretID").asString());
    Files.copy(AlertRulesTest.RULES, folder.resolve("prometheus-alerts.yml"));
    String targets =
        cluster.agents().stream()
            .map(agent -> "'" + instance(agent) + "'")
            .collect(Collectors.joining(", ", "targets: [", "]"));
    Files.writeString(
        folder.resolve("prometheus.yml"),
        "global: { evaluation_interval: 1s }\n"
            + documented("(?s)```yaml\n(rule_files.*?)```")
                .replace("15s", "2s")
                .replaceFirst("targets: .*", targets));
    Path log = folder.resolve("prometheus.log");
    prometheus =
        new Program(
            new ProcessBuilder(
                    Programs.executable("prometheus"),
                    "--config.file=prometheus.yml",
                    "--storage.tsdb.path=prometheus",
                    "--web.listen-address=127.0.0.1:" + port)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start(),
            log);
    await("Prometheus", () -> send("/-/ready"), answer -> answer.contains("is Ready"));
  }

  private String documented(String pattern) {
    return find(pattern, guide).getFirst();
  }

  /// Their checks end as critical, after enough changes to count as flapping.
  private static void breakAServiceAndAKey(TestAgent server) {
    for (int i = 0; i < 7; i++) {
      String registration =
          """
          {"Node": "broken", "Address": "10.0.0.8", "Service": {"Service": "db"}, "Checks": [
            {"CheckID": "disk", "Name": "disk", "Status": "critical", "Output": "full"},
            {"CheckID": "db", "Name": "db", "ServiceID": "db", "Status": "%s", "Output": "refused"}]}
          """
              .formatted(i % 2 == 0 ? "critical" : "passing");
      assertThat(server.put("/v1/catalog/register?token=root", registration)).isEqualTo("200 true");
    }
    assertThat(server.put("/v1/kv/checked?token=root&check=broken/db", "1")).isEqualTo("200 true");
  }

  /// Causes each kind of event that the dashboard counts.
  private static void use(TestAgent server, TestAgent client) {
    server.put("/v1/kv/a?token=root", "1");
    server.get("/v1/kv/a?token=root");
    server.put("/v1/catalog/register?token=root", "{\"Node\":\"n\",\"Address\":\"10.0.0.9\"}");
    server.get("/v1/agent/connect/ca/leaf/web?token=root");
    server.dns("n.node.consul", "A");

    for (int i = 0; i < 10; i++) {
      client.get("/v1/kv/a?token=root");
    }
  }

  /// Returns the queries of the panels, with the values that Grafana gives to the variables.
  private List<String> dashboardQueries() {
    return dashboard.findValuesAsString("expr").stream().map(this::withVariables).toList();
  }

  private String withVariables(String query) {
    return query
        .replace("$job", "consul-kv")
        .replace("$instance", "(" + String.join("|", servers()) + ")")
        .replace("$__rate_interval", "1m");
  }

  /// Returns the choices that Grafana offers for each variable.
  private List<List<String>> dashboardVariables() {
    List<List<String>> choices = new ArrayList<>();
    for (JsonNode variable : dashboard.at("/templating/list")) {
      if (variable.path("type").asString().equals("query")) {
        String query = withVariables(variable.path("query").asString());
        String series = find("^label_values\\((.*), \\w+\\)$", query).getFirst();
        String label = find("(\\w+)\\)$", query).getFirst();
        choices.add(labels(label, series));
      }
    }
    return choices;
  }

  private List<String> servers() {
    return cluster.agents().stream().limit(3).map(PrometheusTest::instance).sorted().toList();
  }

  private static String instance(TestAgent agent) {
    return "127.0.0.1:" + agent.securePort;
  }

  private boolean hasData(String query) {
    return query(query).findValues("value").stream()
        .anyMatch(value -> value.path(1).asString().matches("-?\\d.*"));
  }

  /// Returns the alerts whose condition is true. The cases of `promtool` test when they fire.
  private List<String> alerts() {
    return labels("alertname", "ALERTS{alertname!~'" + OF_THE_MACHINE + "'}");
  }

  private void awaitAlerts(String... names) {
    await(List.of(names).toString(), this::alerts, alerts -> alerts.containsAll(List.of(names)));
  }

  private List<String> labels(String label, String query) {
    return query(query).findValuesAsString(label).stream().distinct().sorted().toList();
  }

  private JsonNode query(String query) {
    return get("query?query=" + URLEncoder.encode(query, UTF_8));
  }

  private JsonNode get(String path) {
    String answer = send("/api/v1/" + path);
    assertThat(answer).as("%s", path).startsWith("{\"status\":\"success\"");
    return Integration.json(answer).path("data");
  }

  /// Returns the body of Prometheus' response, or the reason for having none.
  private String send(String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body)
        .exceptionally(Throwable::toString)
        .join();
  }

  /// Returns the messages of all agents, because they share a process.
  private String agentLog() {
    try {
      return Files.readString(folder.resolve("s1.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private <T> void await(String what, Supplier<T> query, Predicate<T> expected) {
    Await.until(
        LIMIT.minusNanos(System.nanoTime() - startedNanos),
        () -> {
          boolean done = expected.test(query.get());
          // The queries are requests, which would take the processor from the cluster.
          LockSupport.parkNanos(done ? 0 : PAUSE.toNanos());
          return done;
        },
        () ->
            "waiting for %s: %s%n%s"
                .formatted(
                    what,
                    query.get(),
                    prometheus == null
                        ? agentLog()
                        : send("/api/v1/targets") + prometheus.output()));
  }
}
