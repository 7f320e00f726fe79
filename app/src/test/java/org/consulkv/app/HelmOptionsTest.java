package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.HelmRelease.IMAGE;
import static org.consulkv.app.HelmRelease.SMALL;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.consulkv.app.KubernetesNode.Pod;
import org.consulkv.testkit.tier.KubernetesTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Turns on the optional parts of the chart, in one installation with a single server.
@KubernetesTier
class HelmOptionsTest {
  private static final Path SHARE = Path.of("src/dist/share").toAbsolutePath();
  private static final String ONE_SERVER =
      SMALL + " --set server.replicas=1,validation.enabled=false";

  @RegisterExtension static final HelmRelease release = new HelmRelease();

  private static final KubernetesNode node = release.node;

  @BeforeAll
  static void install() {
    node.run(". manifests/monitoring-kinds.sh");
    release.install(
        1, ONE_SERVER + ",service.type=NodePort --set 'secure.extraDnsNames={lb.example.com}'");
  }

  @Test
  void theCertificateHasTheNameOfALoadBalancer() {
    String port = node.get("-n consul service consul").at("/spec/ports/0/nodePort").asString();
    String curl =
        "curl -fsS --cacert secrets/ca.pem --connect-to ::$(hostname -I | cut -d' ' -f1):";

    node.awaitSuccess(curl + port + " https://lb.example.com/v1/status/leader");
    assertThat(node.runFailing(curl + port + " https://other.example.com/v1/status/leader"))
        .contains("subject name");
  }

  @Test
  void coreDnsForwardsTheDomainToTheServers() {
    String token =
        Integration.json(
                release.consul("acl token create -templated-policy=builtin/dns -format=json"))
            .required("SecretID")
            .asString();
    node.write("dns-token.hcl", "acl { tokens { dns = \"" + token + "\" } }");
    release.runGuide("extraConfigSecrets");
    release.awaitRollout();
    String lookup = "getent hosts consul.service.consul";
    assertThat(release.attemptInPod(lookup).status()).isNotZero();

    node.run("kubectl -n kube-system get configmap coredns -o json | jq '{data}' >coredns.json");
    try {
      release.runGuide("patch configmap coredns");

      assertThat(release.awaitSuccessInPod(lookup))
          .startsWith(release.servers().getFirst().address() + " ");
    } finally {
      node.run("kubectl -n kube-system patch configmap coredns --patch-file=coredns.json");
    }
  }

  @Test
  void aClientAgentServesItsNodeAndKeepsItsServicesInADirectoryThere() {
    String server = release.servers().getFirst().uid();
    release.put("client", "read");

    release.runGuide("--set client.enabled=true\n");
    Pod first = awaitClientOtherThan("");
    assertThat(node.run("kubectl -n consul exec " + first.name() + " -- ls /consul/secrets"))
        .isEqualTo("join-client.json");
    assertThat(release.awaitSuccessInPod(throughClient("kv/client?raw"))).isEqualTo("read");

    release.runGuide("client.dataHostPath=");
    Pod second = awaitClientOtherThan(first.uid());
    release.awaitSuccessInPod(
        throughClient("agent/service/register") + " -X PUT -d '{\"Name\": \"kept\"}'");
    node.run("kubectl -n consul delete pod " + second.name());
    Pod third = awaitClientOtherThan(second.uid());

    assertThat(release.awaitSuccessInPod(throughClient("agent/services"))).contains("kept");
    node.await(
        "the service on the node at its new address",
        () -> release.get("health/service/kept?passing"),
        it -> it.size() == 1 && it.at("/0/Node/Address").asString().equals(third.address()));
    assertThat(release.servers().getFirst().uid()).as("the server's pod").isEqualTo(server);

    node.run("kubectl cordon node1");
    try {
      node.run("kubectl -n consul delete pod consul-server-0");
      node.run(third.probe("readinessProbe"));
    } finally {
      node.run("kubectl uncordon node1");
    }
    release.upgrade("--set client.enabled=false");
    release.awaitServers(1);
  }

  @Test
  void prometheusGetsMetricsWithATokenThatReadsNoKeys() throws IOException {
    String server = release.servers().getFirst().uid();

    assertThat(release.runGuide("prometheusRule.enabled")).doesNotContain("Warning");

    assertThat(scrape("consul")).contains("consul_server_isLeader");
    String token = secret("consul-secrets", "metrics.token");
    assertThat(
            node.runFailing(
                "kubectl -n consul exec consul-server-0 -- consul kv get -token=" + token + " a"))
        .contains("403", "key:read");
    String job = "-l app.kubernetes.io/instance=consul,app.kubernetes.io/component=metrics-token";
    node.run("kubectl -n consul wait --for=condition=Complete --timeout=5m job " + job);
    assertThat(node.run("kubectl -n consul logs --tail=-1 " + job)).doesNotContain(token);
    assertThat(node.get("-n consul prometheusrule consul-alerts").findValuesAsString("alert"))
        .isNotEmpty()
        .containsExactlyElementsOf(
            node.run("sed -n 's/.*- alert: //p' '" + SHARE + "/prometheus-alerts.yml'")
                .lines()
                .toList());
    JsonNode dashboard = node.get("-n consul configmap consul-dashboard").path("data");
    assertThat(dashboard.path("consul-kv-servers.json").asString().strip())
        .isEqualTo(Files.readString(SHARE.resolve("grafana-servers.json")).strip());
    assertThat(release.servers().getFirst().uid()).as("the server's pod").isEqualTo(server);
  }

  @Test
  void releasesWithOtherSecretsOrNoneShareTheNamespace() {
    String install =
        " share/helm/consul-kv -n consul "
            + (IMAGE + " " + ONE_SERVER + ",monitoring.serviceMonitor.enabled=true,");
    release.runGuide("consul secure init");

    node.run(
        "helm install own"
            + install
            + "secure.existingSecret=own-secrets,datacenter=b,domain=c.test");
    node.run("helm install open" + install + "secure.enabled=false");

    assertThat(scrape("own")).contains("consul_server_isLeader");
    assertThat(scrape("open")).contains("consul_server_isLeader");
    assertThat(release.get("agent/members").findValuesAsString("Name"))
        .noneMatch(name -> name.startsWith("own") || name.startsWith("open"));
    assertThat(
            node.run(
                "kubectl -n consul get endpointslices -l kubernetes.io/service-name=consul"
                    + " -o 'jsonpath={..targetRef.name}'"))
        .isEqualTo("consul-server-0");
    String upgrade = "helm upgrade open share/helm/consul-kv -n consul --reuse-values --set ";
    assertThat(node.runFailing(upgrade + "secure.enabled=true"))
        .contains("new secrets would not match");

    node.run(upgrade + "server.extraConfig.node_meta.rack=r7");
    release.awaitSuccessInPod(
        "curl -fsS open.consul.svc:8500/v1/agent/self | jq -e '.Meta.rack == \"r7\"'");
    node.run("helm uninstall own open -n consul");
  }

  @Test
  void runsAsASubchartAndWithoutDns() {
    node.run("mkdir -p parent/charts && cp -R share/helm/consul-kv parent/charts");
    node.write(
        "parent/Chart.yaml",
        """
        apiVersion: v2
        name: parent
        version: 1.0.0
        dependencies: [{name: consul-kv, version: "*", condition: consul-kv.enabled}]
        """);
    node.write(
        "parent/values.yaml",
        """
        consul-kv:
          enabled: true
          image: {repository: registry.example.com/consul-kv}
          server: {replicas: 1, resources: {requests: {cpu: 50m}}, extraConfig: {ports: {dns: -1}}}
        """);

    node.run("helm install shop parent -n consul");

    node.run("kubectl -n consul rollout status statefulset/shop-server");
    assertThat(node.run("kubectl -n consul exec shop-server-0 -c consul -- netstat -lnu"))
        .contains(":8301")
        .doesNotContain(":8600");
    node.run("helm upgrade shop parent -n consul --set consul-kv.enabled=false");
    node.await("the end of the server", () -> release.pods("shop", "server"), List::isEmpty);
  }

  @Test
  void theApiServerAcceptsWhatAllOtherValuesProduce() {
    assertThat(
            node.run(
                "helm template share/helm/consul-kv -n consul -f manifests/all-values.json"
                    + " | kubectl create --dry-run=server -f -"))
        .contains("statefulset", "daemonset", "ingress", "networkpolicy");
  }

  private static Pod awaitClientOtherThan(String uid) {
    return node.await(
            "a new client agent",
            () -> release.pods("consul", "client"),
            it -> it.size() == 1 && it.getFirst().isReady() && !it.getFirst().uid().equals(uid))
        .getFirst();
  }

  /// Returns the commands with which a pod sends a request below `/v1/` to the agent of its node.
  private static String throughClient(String path) {
    release.runGuide(">client-ca.pem");
    return ("echo '" + node.run("cat client-ca.pem") + "' >/tmp/client-ca.pem\n")
        + "curl -fsS --cacert /tmp/client-ca.pem"
        + (" -H 'X-Consul-Token: " + node.run("cat secrets/management.token") + "'")
        + (" 'https://consul-client.consul.svc:8501/v1/" + path + "'");
  }

  /// Does what the Prometheus Operator makes Prometheus do for the ServiceMonitor of a release with
  /// one server, and returns the metrics as soon as it gets them.
  private static String scrape(String name) {
    node.run("kubectl -n consul rollout status statefulset/" + name + "-server");
    JsonNode monitor = node.get("-n consul servicemonitor " + name + "-server").path("spec");
    JsonNode endpoint = monitor.at("/endpoints/0");
    assertThat(endpoint.at("/relabelings/0/replacement").asString())
        .as("the job, by which the alert rules distinguish clusters")
        .isEqualTo("consul-kv/consul/" + name);
    String curl = "curl -fsS";
    if (endpoint.has("tlsConfig")) {
      node.write("scrape.pem", secret(endpoint.at("/tlsConfig/ca/secret")));
      String token = secret(endpoint.at("/authorization/credentials"));
      curl += " --cacert scrape.pem -H 'Authorization: Bearer " + token + "'";
    }
    String labels =
        monitor.at("/selector/matchLabels").properties().stream()
            .map(label -> label.getKey() + "=" + label.getValue().asString())
            .collect(joining(","));
    // An EndpointSlice has the labels of its Service.
    JsonNode slices = node.get("-n consul endpointslices -l " + labels).path("items");
    assertThat(slices).hasSize(1);
    JsonNode port =
        slices
            .at("/0/ports")
            .valueStream()
            .filter(it -> it.path("name").equals(endpoint.path("port")))
            .findFirst()
            .orElseThrow();
    String target = slices.at("/0/endpoints/0/addresses/0").asString() + ":" + port.path("port");
    String url =
        (endpoint.path("scheme").asString() + "://")
            + endpoint.at("/tlsConfig/serverName").asString("target")
            + endpoint.path("path").asString()
            + ("?format=" + endpoint.at("/params/format/0").asString());
    return node.awaitSuccess(curl + " --connect-to ::" + target + " '" + url + "'");
  }

  private static String secret(JsonNode reference) {
    return secret(reference.path("name").asString(), reference.path("key").asString());
  }

  private static String secret(String name, String key) {
    String encoded = node.get("-n consul secret " + name).required("data").required(key).asString();
    return new String(Base64.getDecoder().decode(encoded), UTF_8);
  }
}
