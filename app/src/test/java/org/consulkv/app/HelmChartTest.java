package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.HelmRelease.UPGRADE;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.consulkv.app.KubernetesNode.Pod;
import org.consulkv.testkit.tier.KubernetesTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Takes three servers through what Kubernetes and their operator do to them. The tests share one
/// installation, and each leaves it with three ready servers.
@KubernetesTier
class HelmChartTest {
  @RegisterExtension static final HelmRelease release = new HelmRelease();

  private final KubernetesNode node = release.node;

  @BeforeAll
  static void install() {
    release.install(3, HelmRelease.SMALL);
  }

  @BeforeEach
  void awaitServers() {
    release.awaitServers(3);
  }

  @Test
  void formsASecureCluster() {
    assertThat(release.runGuide("consul members"))
        .contains("consul-server-0", "consul-server-1", "consul-server-2");
    release.put("secure", "yes");

    assertThat(node.runFailing("kubectl -n consul exec consul-server-0 -- consul kv get secure"))
        .contains("403");
    String addresses =
        "kubectl -n consul get endpointslices -o json -l kubernetes.io/service-name=";
    for (String service : List.of("consul", "consul-server")) {
      assertThat(
              node.run(addresses + service + " | jq -r '.items[].endpoints[].addresses[]'").lines())
          .containsExactlyInAnyOrderElementsOf(addresses());
    }
  }

  @Test
  void passesItsOwnTest() {
    assertThat(release.runGuide("helm test")).contains("Succeeded", "/v1/status/peers");
  }

  @Test
  void aPodVerifiesTheCertificatesWithTheNamesOfTheServices() {
    for (String host :
        List.of(
            "consul.consul.svc",
            "consul.consul.svc.cluster.local",
            "consul-server-1.consul-server.consul.svc")) {
      release.awaitSuccessInPod(
          "curl -fsS --cacert ca.pem https://" + host + ":8501/v1/status/leader");
    }
  }

  @Test
  void keepsItsDataWhenAllServersCrashAndGetNewAddresses() {
    release.put("crash", "before");
    List<String> before = addresses();

    // A frozen server cannot shut down, so the kubelet kills it.
    release.servers().forEach(this::freeze);
    kill(release.servers());
    release.awaitServers(3);

    assertThat(addresses()).doesNotContainAnyElementsOf(before);
    release.assertAllServersHave("crash", "before");
  }

  @Test
  void letsADrainEvictOneServerAtATime() {
    node.awaitSuccess(eviction("consul-server-2"));

    assertThat(node.runFailing(eviction("consul-server-1"))).contains("disruption budget");
  }

  @Test
  void replacesALostVolume() {
    release.put("volume", "before");
    String id = nodeId(0);

    node.run(
        """
        kubectl -n consul delete persistentvolumeclaim data-consul-server-0 --wait=false
        kubectl -n consul delete pod consul-server-0
        """);
    release.awaitServers(3);

    assertThat(nodeId(0)).isNotEqualTo(id);
    release.assertAllServersHave("volume", "before");
  }

  @Test
  void growsToFiveServersAndShrinksToThreeWithoutARestart() {
    release.put("scale", "before");
    List<String> before = uids();

    release.upgrade("--set server.replicas=5");
    release.awaitServers(5);
    release.assertAllServersHave("scale", "before");

    release.upgrade("--set server.replicas=3");
    node.await("three servers", release::servers, pods -> pods.size() == 3);
    for (String server : List.of("consul-server-3", "consul-server-4")) {
      release.consul("force-leave " + server);
      node.run("kubectl -n consul delete persistentvolumeclaim data-" + server);
    }
    release.awaitServers(3);
    assertThat(uids()).isEqualTo(before);
  }

  @Test
  void acceptsEveryWriteDuringARollingUpgrade() {
    List<String> before = uids();
    release.put("upgrade", "0");
    String put = release.curl("kv/upgrade") + " -X PUT -d ";
    List<String> responses = new ArrayList<>();

    node.run(UPGRADE + "--set image.tag=next");
    node.await(
        "three new servers",
        () -> {
          responses.add(node.attempt(put + (responses.size() + 1)).output());
          List<Pod> servers = release.servers();
          assertThat(servers).filteredOn(Pod::isReady).hasSizeGreaterThanOrEqualTo(2);
          return servers;
        },
        pods ->
            pods.stream().filter(it -> it.isReady() && !before.contains(it.uid())).count() == 3);

    System.out.println("rolling upgrade: " + responses.size() + " writes");
    assertThat(responses).containsOnly("true");
    release.awaitServers(3);
    release.assertAllServersHave("upgrade", Integer.toString(responses.size()));
  }

  @Test
  void aServerWithoutAMajorityIsAliveButNotReady() {
    release.put("minority", "before");
    int restarts = release.servers().getFirst().restarts();

    release.servers().subList(1, 3).forEach(this::freeze);
    try {
      Pod last =
          node.await(
                  "no ready server",
                  release::servers,
                  pods -> pods.stream().noneMatch(Pod::isReady))
              .getFirst();

      node.run(last.probe("livenessProbe"));
      assertThat(node.run(release.curl(last, "kv/minority?raw&stale"))).isEqualTo("before");
      assertThat(node.runFailing(HelmRelease.guide("helm test")))
          .contains("FAILED: consul-server-0");
    } finally {
      kill(release.servers().subList(1, 3));
    }
    release.awaitServers(3);
    assertThat(release.servers().getFirst().restarts()).isEqualTo(restarts);
  }

  @Test
  void keepsItsDataAndItsSecretsWhenItIsInstalledAgain() {
    release.put("reinstall", "before");
    JsonNode secrets = node.get("-n consul secret consul-secrets").required("data");

    release.runGuide("helm uninstall");
    node.await("the end of the servers", release::servers, List::isEmpty);
    release.install(3, HelmRelease.SMALL);

    assertThat(node.get("-n consul secret consul-secrets").required("data")).isEqualTo(secrets);
    release.assertAllServersHave("reinstall", "before");
  }

  @Test
  void rejectsChangesThatWouldStopTheServers() {
    node.run("kubectl -n consul create secret generic unrelated --from-literal=a=b");

    assertThat(node.runFailing(UPGRADE + "--set server.replicas=1")).contains("1 of 3 servers");
    assertThat(node.runFailing(UPGRADE + "--set datacenter=dc2")).contains("cannot change");
    assertThat(node.runFailing(UPGRADE + "--set secure.enabled=false"))
        .contains("cannot be turned off");
    assertThat(node.runFailing(UPGRADE + "--set secure.existingSecret=unrelated"))
        .contains("needs the key join-server.json");
    assertThat(node.runFailing("helm template consul share/helm/consul-kv -n consul"))
        .contains("set secure.existingSecret");
  }

  private void freeze(Pod server) {
    node.run("ctr -n k8s.io tasks kill --all --signal SIGSTOP " + server.containerId());
  }

  /// `kubectl` can wait for ever for one of several pods, if another with its name has replaced it.
  private void kill(List<Pod> servers) {
    String names = String.join(" ", servers.stream().map(Pod::name).toList());
    List<String> killed = servers.stream().map(Pod::uid).toList();
    node.run("kubectl -n consul delete pods --grace-period=1 --wait=false " + names);
    node.await(
        "the end of " + names, HelmChartTest::uids, now -> Collections.disjoint(now, killed));
  }

  private static String eviction(String pod) {
    return "jq -n '{apiVersion: \"policy/v1\", kind: \"Eviction\", metadata: {name: $pod}}'"
        + (" --arg pod " + pod)
        + (" | kubectl create -f - --raw /api/v1/namespaces/consul/pods/" + pod + "/eviction");
  }

  private String nodeId(int server) {
    return node.run(
        release.curl(release.servers().get(server), "agent/self") + " | jq -er .Config.NodeID");
  }

  private static List<String> addresses() {
    return release.servers().stream().map(Pod::address).toList();
  }

  private static List<String> uids() {
    return release.servers().stream().map(Pod::uid).toList();
  }
}
