package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Renders the Helm chart, and runs no pod. [HelmChartTest] installs it.
@ProgramTier
class HelmValuesTest {
  static final Path CHART = Path.of("../release/helm/consul-kv");

  /// Sets every value, and enables every resource.
  private static final Path ALL_VALUES = Path.of("src/test/helm/all-values.json");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--namespace=consul",
        "--values=src/test/helm/all-values.json",
        "--set=secure.enabled=false,client.enabled=true,monitoring.serviceMonitor.enabled=true",
        "--set=networkPolicy.enabled=true,ingress.enabled=true,ingress.hosts={consul.test}",
        "--set=server.extraConfig=null,server.resources=null,podSecurityContext=null"
      })
  void passesTheLinter(String option) throws Exception {
    assertThat(helm(0, "lint", "--strict", option)).contains("0 chart(s) failed");
  }

  @Test
  void everyValueHasAnEffect() throws Exception {
    JsonNode all = Integration.json(Files.readString(ALL_VALUES));
    JsonNode schema = Integration.json(Files.readString(CHART.resolve("values.schema.json")));
    List<String> values = new ArrayList<>(values(schema, "").toList());
    values.removeAll(List.of("/global", "/enabled")); // for a parent chart
    // Without these, other values are an error. Tests of their own cover them.
    values.removeAll(
        List.of("/secure/enabled", "/backup/enabled", "/service/type", "/ingress/hosts"));
    String original = render(all);
    assertThat(render(all)).isEqualTo(original);

    for (String value : values) {
      JsonNode changed = all.deepCopy();
      ObjectNode parent = (ObjectNode) changed.at(value.substring(0, value.lastIndexOf('/')));
      String key = value.substring(value.lastIndexOf('/') + 1);
      assertThat(parent.has(key)).as("%s has %s", ALL_VALUES, value).isTrue();
      if (value.equals("/secure/existingSecret")) {
        parent.put(key, "another"); // without a cluster, it is required
      } else if (parent.path(key).isBoolean()) {
        parent.put(key, !parent.path(key).asBoolean());
      } else {
        parent.remove(key);
      }
      assertThat(render(changed)).as("the chart with another %s", value).isNotEqualTo(original);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=3                                       | replicas
          server.storage.class=fast                        | class
          client.resources.limit.memory=1Gi                | limit
          server.replicas=2                                | replicas
          server.replicas=null                             | replicas
          server.storage.size=10GB                         | size
          server.resources.limits.memory=2GB               | memory
          secure.enabled=yes                               | enabled
          image.repository=consul-kv:2.0.0                 | repository
          image.tag=sha256:0a1b                            | tag
          datacenter=West Coast                            | datacenter
          monitoring.serviceMonitor.interval=15            | interval
          fullnameOverride=1st                             | set fullnameOverride to
          server.extraConfig.Ports.HTTPS=443               | server.extraConfig.ports.https is managed
          server.extraConfig.ports.serf_lan=-1             | server.extraConfig.ports.serf_lan is managed
          server.extraConfig.ports=53                      | server.extraConfig.ports must be a map
          secure.extraDnsNames={https://lb.test}           | extraDnsNames
          secure.extraIpAddresses={lb.test}                | extraIpAddresses
          secure.enabled=false,secure.extraDnsNames={lb}   | need secure.enabled=true
          backup.interval=daily                            | interval
          backup.enabled=false,backup.existingClaim=old    | needs backup.enabled=true
          service.loadBalancerSourceRanges={10.0.0.0/8}    | needs service.type=LoadBalancer
          ingress.enabled=true                             | ingress.hosts
          networkPolicy.apiFrom[0].namespace=shop          | namespace
          client.dataHostPath=data                         | dataHostPath
          enabled=false                                    | condition: consul-kv.enabled
          client.enabled=true,client.extraConfig.server=1  | client.extraConfig.server is managed
          secure.enabled=false,secure.existingSecret=own   | needs secure.enabled=true
          """)
  void rejectsABadValueByItsName(String setting, String message) throws Exception {
    String secret = setting.startsWith("secure.enabled=false") ? "secure.existingSecret=," : "";
    assertThat(helm(1, "template", "--set=" + secret + setting)).contains(message);
  }

  /// Earlier releases ignore `minReadySeconds` for a StatefulSet with the policy `Parallel`.
  @Test
  void needsAKubernetesThatWaitsBetweenServers() throws Exception {
    assertThat(helm(1, "template", "--kube-version=1.33.9")).contains(">=1.34.0-0");
    assertThat(helm(0, "template", "--kube-version=1.34.0-eks.1")).contains("minReadySeconds: 5");
  }

  @Test
  void aMonitoringLabelReplacesTheChartsOwn() throws Exception {
    String values = "monitoring.serviceMonitor.labels.app\\.kubernetes\\.io/instance=prometheus";
    assertThat(helm(0, "template", "--set=monitoring.serviceMonitor.enabled=true," + values))
        .contains("app.kubernetes.io/instance: prometheus");
  }

  /// Two groups of that size must overlap, or each could bootstrap a cluster.
  @ParameterizedTest
  @CsvSource({"1,1", "3,3", "5,3", "7,4"})
  void onlyAMajorityCanBootstrap(int replicas, int expected) throws Exception {
    assertThat(helm(0, "template", "--set=server.replicas=" + replicas))
        .contains("replicas: " + replicas, "bootstrap_expect = " + expected);
  }

  @Test
  void anUpgradeCannotChangeTheConfigurationOfAnExistingPod() throws Exception {
    String manifests =
        helm(0, "template", "--set=client.enabled=true,server.extraConfig.log_level=trace");

    assertThat(manifests).doesNotContain("kind: ConfigMap", "configMap:");
    assertThat(resource(manifests, "StatefulSet", "consul-server"))
        .contains("\"log_level\": \"trace\"", "metadata.annotations['consul-kv/10-extra.json']");
  }

  @Test
  void theValidationHasTheNewValuesButNoWayIntoTheCluster() throws Exception {
    String job =
        resource(helm(0, "template", "--values=" + ALL_VALUES), "Job", "registry-validate-server");

    assertThat(job)
        .contains("helm.sh/hook: pre-install,pre-upgrade", "registry.test:5000/consul-kv:7")
        .contains("\"log_level\": \"debug\"", "server-tokens", "-Xmx3g", "\"memory\":\"4Gi\"")
        .doesNotContain("retry_join", "secure_join", "join-server.json");
  }

  @Test
  void theCertificateHasEveryNameThatLeadsToAServer() throws Exception {
    String manifests = helm(0, "template", "--values=" + ALL_VALUES, "--namespace=infra");

    assertThat(resource(manifests, "StatefulSet", "registry-server"))
        .contains(
            "\"registry\"",
            "\"registry.infra\"",
            "\"registry.infra.svc\"",
            "\"registry.infra.svc.k8s.test\"",
            "\"registry-server.infra.svc\"",
            "\"*.registry-server.infra.svc\"",
            "\"consul.example.test\"",
            "\"lb.test\"",
            "\"192.0.2.7\"");
  }

  @Test
  void theServicesAndThePolicyFollowTheDnsPort() throws Exception {
    String options =
        "--set=client.enabled=true,networkPolicy.enabled=true,client.extraConfig.ports.dns=-1,"
            + "server.extraConfig.ports.dns=";

    assertThat(helm(0, "template", options + "-1"))
        .contains("\"dns\": -1")
        .doesNotContain("8600", "name: dns", "consul-dns", "ort: -1");
    String moved = helm(0, "template", options + "5353");
    assertThat(resource(moved, "Service", "consul-dns")).contains("targetPort: 5353");
    assertThat(resource(moved, "NetworkPolicy", "consul")).contains("port: 5353, protocol: UDP");
  }

  @ParameterizedTest
  @CsvSource({"ClusterIP,true", "NodePort,false", "LoadBalancer,false"})
  void dnsStaysInsideTheCluster(String type, boolean hasDns) throws Exception {
    String service =
        resource(helm(0, "template", "--set=service.type=" + type), "Service", "consul");

    assertThat(service).contains("type: \"" + type + "\"");
    assertThat(service.contains("port: 53,")).isEqualTo(hasDns);
  }

  @Test
  void onlyTheServersRegisterAgentless() throws Exception {
    String manifests = helm(0, "template", "--set=client.enabled=true");

    assertThat(resource(manifests, "StatefulSet", "consul-server"))
        .contains("agentless { enabled = true }");
    assertThat(resource(manifests, "DaemonSet", "consul-client")).doesNotContain("agentless");
  }

  @Test
  void schedulesBackupsUnlessTheyAreTurnedOff() throws Exception {
    assertThat(helm(0, "template")).contains("snapshot { interval = \"1h\", retain = 12 }");
    assertThat(helm(0, "template", "--set=backup.enabled=false")).doesNotContain("snapshot_agent");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--is-upgrade=false", "--is-upgrade=true"})
  void generatesNoSecretsWithoutSeeingTheInstalledOnes(String option) throws Exception {
    assertThat(helm(1, "template", option, "--set=secure.existingSecret="))
        .contains("cannot read the cluster", "set secure.existingSecret")
        .doesNotContain("management.token");
  }

  @Test
  void generatesSecretsOnceWithACluster() throws Exception {
    try (var cluster = new KubernetesControlPlane(folder)) {
      cluster.startApiServer();
      String deploy =
          "upgrade --install --no-hooks -n new --create-namespace consul " + CHART.toRealPath();
      String secrets = "-n new get secret consul-secrets -o jsonpath={.data}";

      assertThat(cluster.helm(deploy)).contains("STATUS: deployed");
      String first = cluster.kubectl(secrets);
      assertThat(cluster.helm(deploy)).contains("REVISION: 2");

      assertThat(cluster.kubectl(secrets)).contains("management.token").isEqualTo(first);
    }
  }

  @Test
  void aClientAgentWithAHostDirectoryKeepsItsNameAndNeverRunsTwice() throws Exception {
    String manifests = helm(0, "template", "--set=client.enabled=true,client.dataHostPath=/data/");

    assertThat(resource(manifests, "DaemonSet", "consul-client"))
        .contains("path: \"/data/default/consul\"", "-node=$(NODE_NAME)", "maxSurge: 0");
  }

  @Test
  void worksAsASubchart() throws Exception {
    Path parent = folder.resolve("shop");
    Files.createDirectories(parent.resolve("charts"));
    Files.createSymbolicLink(parent.resolve("charts/consul-kv"), CHART.toRealPath());
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies: [{ name: consul-kv, version: "*", condition: consul-kv.enabled }]
        """);

    assertThat(helm(parent, 0, "template", "--set=consul-kv.enabled=true,global.region=west"))
        .contains("kind: StatefulSet", "helm.sh/hook: pre-upgrade");
    assertThat(helm(parent, 0, "template", "--set=consul-kv.enabled=false"))
        .doesNotContain("kind:");
  }

  private static String resource(String manifests, String kind, String name) {
    String start = "\nkind: " + kind + "\nmetadata:\n  name: \"" + name + "\"\n";
    return Stream.of(manifests.split("\n---\n", -1))
        .filter(resource -> resource.contains(start))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the chart has no " + kind + " " + name));
  }

  /// Returns the values of a schema as JSON pointers. A group of values has required keys.
  private static Stream<String> values(JsonNode schema, String path) {
    return schema.has("required")
        ? schema.path("properties").properties().stream()
            .flatMap(property -> values(property.getValue(), path + "/" + property.getKey()))
        : Stream.of(path);
  }

  private String render(JsonNode values) throws IOException, InterruptedException {
    Path file = Files.writeString(folder.resolve("values.json"), values.toString());
    String output = helm(0, "template", "--values=" + file);
    return output.substring(output.indexOf("---\n")); // the log before it has times
  }

  private Path ownSecret(Path chart) throws IOException {
    String values = "{secure: {existingSecret: own}}";
    return Files.writeString(
        folder.resolve("secret.yaml"), chart.equals(CHART) ? values : "consul-kv: " + values);
  }

  private String helm(int status, String... arguments) throws IOException, InterruptedException {
    return helm(CHART, status, arguments);
  }

  private String helm(Path chart, int status, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Programs.executable("helm")));
    command.addAll(List.of(arguments));
    if (arguments[0].equals("template")) {
      // The chart generates secrets only with a cluster. Later options override this one.
      command.add(2, "--values=" + ownSecret(chart));
      command.add("consul"); // the name of the release
    }
    command.add(chart.toString());
    Path log = folder.resolve("helm.log");
    ProcessBuilder helm =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    helm.environment().put("HOME", folder.toString());
    return new Integration.Program(helm.start(), log).exitsWith(status);
  }
}
