package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.app.FakeKubelet.Pod;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Installs the Helm chart with the commands of docs/guides/kubernetes.md. Helm, the API server,
/// the controllers and the agents are real; [FakeKubelet] connects them.
@ProgramTier
class HelmChartTest {
  private static final Path GUIDE = Path.of("../docs/guides/kubernetes.md");
  private static final Path SHARE = Path.of("src/dist/share").toAbsolutePath();
  private static final String MONITORING = "/apis/monitoring.coreos.com/v1/namespaces/consul/";
  private static final String UPGRADE =
      "helm upgrade consul share/helm/consul-kv -n consul --reset-then-reuse-values ";
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final String DNS_TOKEN = "5b1d7a0e-3c55-4d0a-9f43-0c6f1e2a7b19";

  @TempDir Path folder;
  private KubernetesControlPlane kubernetes;
  private FakeKubelet kubelet;

  @BeforeEach
  void startKubernetes() throws Exception {
    kubernetes = new KubernetesControlPlane(folder);
    kubelet = new FakeKubelet(kubernetes, folder);
    kubernetes.startApiServer();
    kubernetes.startControllers("statefulset,daemonset,job,disruption");
    defineMonitoringKind("ServiceMonitor");
    defineMonitoringKind("PrometheusRule");
    // The namespace admits only pods that meet the restricted security standard.
    shell(
        """
        kubectl create namespace consul
        kubectl label namespace consul pod-security.kubernetes.io/enforce=restricted
        mkdir -p share/helm
        cp -RL '%s' share/helm
        """
            .formatted(HelmValuesTest.CHART.toRealPath()));
  }

  @AfterEach
  void stop() {
    kubelet.close();
    kubernetes.close();
  }

  /// One test, because each step needs the cluster of the previous one.
  @Test
  @Timeout(1200)
  void theServersKeepTheirDataAndTheirMajority() throws Exception {
    formASecureCluster();
    returnAtOnceWithNewAddresses();
    keepTheirMajorityInARollingUpdate();
    areEvictedOneAtATime();
    replaceALostVolume();
    getClientAgentsAndMonitoringWithoutARestart();
    shareTheNamespaceWithOtherReleases();
    rejectChangesThatWouldStopThem();
    areAliveButNotReadyWithoutAMajority();
    keepTheirSecretsAfterAnUninstall();
  }

  private void formASecureCluster() throws Exception {
    assertThat(runGuide("--create-namespace")).doesNotContainIgnoringCase("warning");
    runGuide("base64 -d");
    await("three ready servers", this::allAreReady);

    assertThat(consul(first(), "kv put a first")).startsWith("Success");
    assertThat(consul(first(), "kv get -token=anonymous a")).contains("response code: 403");
    assertAllAreVotersAtTheirAddresses();
    for (String service : List.of("consul", "consul-server")) {
      assertThat(kubelet.pods(kubelet.get("services/" + service).at("/spec/selector"))).hasSize(3);
    }
  }

  private void returnAtOnceWithNewAddresses() {
    Map<String, String> before = addresses();
    kubelet.cutPower();
    assertThat(kubernetes.send("DELETE", FakeKubelet.NAMESPACE + "pods", "")).startsWith("200");
    await("three ready servers", this::allAreReady);

    assertThat(addresses().entrySet()).doesNotContainAnyElementsOf(before.entrySet());
    for (Pod pod : servers()) {
      assertThat(consul(pod, "kv get -stale a")).isEqualTo("first");
    }
    assertAllAreVotersAtTheirAddresses();
  }

  private void keepTheirMajorityInARollingUpdate() throws Exception {
    assertThat(
            consul(first(), "acl token create -templated-policy=builtin/dns -secret=" + DNS_TOKEN))
        .contains(DNS_TOKEN);
    Files.writeString(
        folder.resolve("dns-token.hcl"), "acl { tokens { dns = \"" + DNS_TOKEN + "\" } }");
    assertThat(runGuide("extraConfigSecrets")).contains("has been upgraded");
    List<String> stopped = new ArrayList<>();
    await(
        "the end of the update",
        pod -> {
          assertThat(servers()).as("the servers that remain").hasSize(2);
          for (Pod other : servers()) {
            if (!stopped.isEmpty()) {
              assertThat(consul(other, "kv get -stale a")).isEqualTo(stopped.getLast());
            }
          }
          assertThat(consul(first(), "kv put a " + pod.name))
              .as(kubelet::logs)
              .startsWith("Success");
          for (Pod other : servers()) {
            assertThat(consul(other, "kv get a")).isEqualTo(pod.name);
          }
          stopped.add(pod.name);
        },
        () -> stopped.size() == 3 && allAreReady());

    assertAllAreVotersAtTheirAddresses();
    assertThat(TestAgent.dns(first().address + ":8600", "consul.service.consul", "A"))
        .isNotEmpty()
        .allMatch(record -> record.startsWith("127."));
  }

  private void areEvictedOneAtATime() {
    await("an eviction", () -> evict("consul-server-2").startsWith("201"));

    assertThat(evict("consul-server-1")).startsWith("429").contains("disruption budget");
  }

  /// The evicted server returns with its name, but with another node id and without data.
  private void replaceALostVolume() {
    await(
        "three ready servers",
        pod ->
            assertThat(
                    kubelet
                        .disk("data-" + pod.name)
                        .toFile()
                        .renameTo(folder.resolve("lost").toFile()))
                .isTrue(),
        () -> Files.exists(folder.resolve("lost")) && allAreReady());

    for (Pod pod : servers()) {
      assertThat(consul(pod, "kv get -stale a")).isEqualTo("consul-server-0");
    }
    assertAllAreVotersAtTheirAddresses();
  }

  private void getClientAgentsAndMonitoringWithoutARestart() throws Exception {
    Map<String, String> before = addresses();
    assertThat(kubernetes.send("POST", "/api/v1/nodes", "{'metadata':{'name':'a'}}"))
        .startsWith("201");
    assertThat(kubernetes.send("PATCH", "/api/v1/nodes/a", "{'spec':{'taints':null}}"))
        .startsWith("200");
    assertThat(runGuide("client.enabled") + runGuide("prometheusRule.enabled"))
        .doesNotContainIgnoringCase("warning");
    await("a client agent", () -> isReady("consul", "client"));
    await("the token for Prometheus", () -> hasMetricsToken("consul"));

    Pod client = kubelet.pods("consul", "client").getFirst();
    assertThat(client.root.resolve("consul/secrets/join-server.json")).doesNotExist();
    String throughClient =
        "kv get -tls-server-name=consul-client.consul.svc -ca-file=%s a"
            .formatted(client.root.resolve("consul/data/auto-encrypt-ca.pem"));
    assertThat(consul(client, throughClient)).isEqualTo("consul-server-0");

    assertThat(scrape("consul")).hasSize(3).allMatch(it -> it.contains("consul_server_isLeader"));
    String token = secret("consul-secrets", "metrics.token");
    assertThat(consul(first(), "kv get -token=" + token + " a")).contains("response code: 403");
    assertThat(kubelet.pods("consul", "metrics-token").getFirst().log()).doesNotContain(token);
    assertThat(monitoring("prometheusrules/consul-alerts").findValuesAsText("alert"))
        .isNotEmpty()
        .containsExactlyElementsOf(
            shell("sed -n 's/.*- alert: //p' '" + SHARE + "/prometheus-alerts.yml'")
                .lines()
                .toList());
    JsonNode dashboard = kubelet.get("configmaps/consul-dashboard").path("data");
    assertThat(dashboard.path("consul-kv-servers.json").asText().strip())
        .isEqualTo(Files.readString(SHARE.resolve("grafana-servers.json")).strip());
    assertThat(addresses()).isEqualTo(before);
  }

  private void shareTheNamespaceWithOtherReleases() throws Exception {
    String install =
        "helm install %s share/helm/consul-kv -n consul"
            + " --set server.replicas=1,monitoring.serviceMonitor.enabled=true,%s";
    runGuide("consul secure init");
    shell(install.formatted("own", "secure.existingSecret=own-secrets,datacenter=b,domain=c.test"));
    shell(install.formatted("open", "secure.enabled=false"));
    await("two further clusters", () -> isReady("open", "server") && hasMetricsToken("own"));

    assertThat(scrape("own")).singleElement().asString().contains("consul_server_isLeader");
    assertThat(scrape("open")).singleElement().asString().contains("consul_server_isLeader");
    String open = "-http-addr=http://" + kubelet.pods("open", "server").getFirst().address;
    assertThat(shell("consul members " + open + ":8500").lines()).hasSize(2);
    assertThat(kubelet.pods(kubelet.get("services/consul").at("/spec/selector")))
        .isEqualTo(servers());
    // The API server validates what the remaining values produce.
    assertThat(
            shell(
                "helm template share/helm/consul-kv -n consul -f '%s' | kubectl create --dry-run=server -f -"
                    .formatted(HelmValuesTest.ALL_VALUES.toRealPath())))
        .contains("statefulset.apps/registry-server", "daemonset.apps/registry-client")
        .doesNotContainIgnoringCase("warning");

    shell(
        "helm upgrade open share/helm/consul-kv -n consul --reuse-values --set"
            + " server.extraConfig.node_meta.rack=r7");
    String former = kubelet.pods("open", "server").getFirst().address;
    await(
        "a restart with the new configuration",
        () ->
            isReady("open", "server")
                && !kubelet.pods("open", "server").getFirst().address.equals(former));
    String address = kubelet.pods("open", "server").getFirst().address;
    assertThat(shell("curl -fsS --noproxy '*' " + address + ":8500/v1/agent/self"))
        .containsPattern("\"rack\": ?\"r7\"");
  }

  private void rejectChangesThatWouldStopThem() throws Exception {
    assertThat(shell(1, UPGRADE + "--set server.replicas=1")).contains("1 of 3 servers");
    assertThat(shell(1, UPGRADE + "--set secure.enabled=false")).contains("cannot be turned off");
    assertThat(shell(1, UPGRADE + "--set secure.existingSecret=consul-dns"))
        .contains("needs the key join-server.json");
    assertThat(shell(1, "helm upgrade open share/helm/consul-kv -n consul --set server.replicas=1"))
        .contains("new secrets would not match");
    assertThat(
            shell(
                1,
                "helm template consul share/helm/consul-kv -n consul -s templates/secret.yaml |"
                    + " kubectl apply -f -"))
        .contains("immutable");
  }

  private void keepTheirSecretsAfterAnUninstall() throws Exception {
    JsonNode before = kubelet.get("secrets/consul-secrets").path("data");
    runGuide("helm uninstall");
    runGuide("--create-namespace");

    assertThat(kubelet.get("secrets/consul-secrets").path("data")).isEqualTo(before);
    assertThat(secret("consul-secrets", "management.token"))
        .isEqualTo(Files.readString(folder.resolve("secrets/management.token")));
  }

  /// Does what the Prometheus Operator makes Prometheus do for the ServiceMonitor of a release, and
  /// returns the metrics of each target.
  private List<String> scrape(String release) throws IOException, InterruptedException {
    JsonNode monitor = monitoring("servicemonitors/" + release + "-server").path("spec");
    JsonNode endpoint = monitor.at("/endpoints/0");
    assertThat(endpoint.at("/relabelings/0/replacement").asText())
        .as("the job, by which the alert rules tell clusters apart")
        .isEqualTo("consul-kv/consul/" + release);
    String host = endpoint.at("/tlsConfig/serverName").asText("target");
    String curl = "curl -fsS --noproxy '*'";
    if (endpoint.has("tlsConfig")) {
      Files.writeString(folder.resolve("scrape.pem"), secret(endpoint.at("/tlsConfig/ca/secret")));
      String token = secret(endpoint.at("/authorization/credentials"));
      curl += " --cacert scrape.pem -H 'Authorization: Bearer " + token + "'";
    }
    String url =
        "%s://%s%s?format=%s"
            .formatted(
                endpoint.path("scheme").asText(),
                host,
                endpoint.path("path").asText(),
                endpoint.at("/params/format/0").asText());
    String selector =
        monitor.at("/selector/matchLabels").properties().stream()
            .map(label -> label.getKey() + "=" + label.getValue().asText())
            .collect(Collectors.joining(","));
    List<String> metrics = new ArrayList<>();
    for (JsonNode service : kubelet.get("services?labelSelector=" + selector).path("items")) {
      JsonNode port = FakeKubelet.named(service.at("/spec/ports"), endpoint.path("port"));
      for (Pod pod : kubelet.pods(service.at("/spec/selector"))) {
        String target = pod.address + ":" + port.path("targetPort");
        metrics.add(shell("%s --connect-to ::%s '%s'".formatted(curl, target, url)));
      }
    }
    return metrics;
  }

  private void defineMonitoringKind(String kind) {
    String definition =
        """
        {'metadata':{'name':'%1$s.monitoring.coreos.com'},
         'spec':{'group':'monitoring.coreos.com','scope':'Namespaced','names':{'plural':'%1$s','kind':'%2$s'},
          'versions':[{'name':'v1','served':true,'storage':true,
           'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}]}}
        """
            .formatted(kind.toLowerCase(Locale.ROOT) + "s", kind);
    assertThat(
            kubernetes.send(
                "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition))
        .startsWith("201");
  }

  private JsonNode monitoring(String path) {
    String response = kubernetes.send("GET", MONITORING + path, "");
    assertThat(response).startsWith("200 ");
    return Integration.json(response.substring("200 ".length()));
  }

  private String secret(JsonNode reference) {
    return secret(reference.path("name").asText(), reference.path("key").asText());
  }

  private String secret(String name, String key) {
    String encoded = kubelet.get("secrets/" + name).required("data").required(key).asText();
    return new String(Base64.getDecoder().decode(encoded), UTF_8);
  }

  private boolean isReady(String release, String component) {
    return kubelet.pods(release, component).stream().anyMatch(Pod::isReady);
  }

  private boolean hasMetricsToken(String release) {
    return kubelet.pods(release, "metrics-token").stream().anyMatch(Pod::hasSucceeded);
  }

  private List<Pod> servers() {
    return kubelet.pods("consul", "server");
  }

  private void areAliveButNotReadyWithoutAMajority() {
    assertThat(kubernetes.kubectl("-n consul scale statefulset consul-server --replicas=1"))
        .endsWith("scaled");
    await("one server", () -> servers().size() == 1);

    assertThat(kubelet.passes(first(), "readinessProbe")).isFalse();
    await("a live server", () -> kubelet.passes(first(), "livenessProbe"));
    await("a client agent that stays ready", () -> isReady("consul", "client"));
  }

  private String evict(String pod) {
    return kubernetes.send(
        "POST",
        FakeKubelet.NAMESPACE + "pods/" + pod + "/eviction",
        "{'apiVersion':'policy/v1','kind':'Eviction','metadata':{'name':'" + pod + "'}}");
  }

  private void assertAllAreVotersAtTheirAddresses() {
    await(
        "three voters at their addresses",
        () -> {
          String peers = consul(first(), "operator raft list-peers");
          return peers.lines().count() == 4
              && servers().stream()
                  .allMatch(pod ->
                      peers.matches(
                          "(?s).*%s +\\S+ +%s:8300 +\\w+ +true.*"
                              .formatted(pod.name, pod.address)));
        });
  }

  private boolean allAreReady() {
    return servers().stream().filter(Pod::isReady).count() == 3;
  }

  private Pod first() {
    return servers().getFirst();
  }

  private Map<String, String> addresses() {
    return servers().stream().collect(Collectors.toMap(pod -> pod.name, pod -> pod.address));
  }

  private void await(String what, BooleanSupplier condition) {
    await(what, _ -> {}, condition);
  }

  private void await(String what, Consumer<Pod> afterStop, BooleanSupplier condition) {
    Await.until(
        LIMIT,
        () -> {
          // Requests without a pause would take the processor from the programs.
          LockSupport.parkNanos(PAUSE.toNanos());
          kubelet.sync(afterStop);
          return condition.getAsBoolean();
        },
        () -> what + "\n" + kubernetes.kubectl("-n consul get pods,events") + kubelet.logs());
  }

  /// Runs a command with the variables that the guide names for programs.
  private String consul(Pod pod, String line) {
    Map<String, String> environment =
        Map.of(
            "CONSUL_HTTP_ADDR",
            "https://" + pod.address + ":8501",
            "CONSUL_CACERT",
            folder.resolve("secrets/ca.pem").toString(),
            "CONSUL_TLS_SERVER_NAME",
            "server.dc1.consul",
            "CONSUL_HTTP_TOKEN_FILE",
            folder.resolve("secrets/management.token").toString());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int status =
        Main.cli()
            .run(
                List.of(line.split(" ", -1)),
                new Terminal(environment, new ByteArrayInputStream(new byte[0]), out, out));
    return (status == 0 ? "" : status + " ") + out.toString(UTF_8).strip();
  }

  /// Runs the block of shell commands that contains the text, and returns its output.
  @CanIgnoreReturnValue
  private String runGuide(String text) throws IOException, InterruptedException {
    String block =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(GUIDE))
            .results()
            .map(match -> match.group(1))
            .filter(commands -> commands.contains(text))
            .findFirst()
            .orElseThrow();
    return shell(block);
  }

  @CanIgnoreReturnValue
  private String shell(String commands) throws IOException, InterruptedException {
    return shell(0, commands);
  }

  private String shell(int status, String commands) throws IOException, InterruptedException {
    Path script = Files.writeString(folder.resolve("guide.sh"), commands);
    Path log = folder.resolve("guide.log");
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-e", script.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    shell.environment().put("HOME", folder.toString());
    shell.environment().put("KUBECONFIG", kubernetes.administrator.toString());
    shell.environment().put("PATH", kubelet.path());
    return new Integration.Program(shell.start(), log).exitsWith(status);
  }
}
