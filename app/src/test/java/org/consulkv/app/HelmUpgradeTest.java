package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.consulkv.app.KubernetesNode.Pod;
import org.consulkv.testkit.tier.KubernetesTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Installs the chart and the image of the previous minor release, and upgrades both while a pod
/// writes through the Service.
@KubernetesTier
class HelmUpgradeTest {
  private static final String CLIENTS = "--set client.enabled=true";

  @RegisterExtension static final HelmRelease release = new HelmRelease();

  private final KubernetesNode node = release.node;

  @Test
  void keepsItsDataAndFailsNoWriteInAnUpgradeFromThePreviousRelease() {
    installPreviousRelease();
    JsonNode secrets = secrets();
    List<String> ids = nodeIds();
    String session = acquireLock();
    startWriter();

    release.upgrade("--set image.tag=next");
    node.run("kubectl -n consul rollout status daemonset/consul-client");
    release.awaitServers(3);
    assertThat(release.runGuide("upgrade finalize")).contains("Finalized the upgrade");
    awaitFurtherWrites();

    List<String> writes = writes();
    System.out.println("upgrade from the previous release: " + writes.size() + " writes");
    assertThat(writes).allMatch(line -> line.endsWith(" 200"));
    assertThat(release.get("kv/written/?keys").valueStream().map(JsonNode::asString))
        .containsAll(writes.stream().map(line -> "written/" + line.replace(" 200", "")).toList());
    release.assertAllServersHave("written/1", "1");
    assertThat(release.get("kv/lock").findPath("Session").asString()).isEqualTo(session);
    assertThat(secrets()).isEqualTo(secrets);
    assertThat(nodeIds()).isEqualTo(ids);
    assertHasTheFeaturesOfANewInstallation();
  }

  private void installPreviousRelease() {
    String previous =
        Objects.requireNonNull(
            System.getProperty("consul.previous.dist"),
            "run this test with: tests/run kubernetes -Dtest=HelmUpgradeTest");
    node.run("mv share current && mkdir share && cp -R '" + previous + "/share/helm' share");
    release.install(3, String.join(" ", HelmRelease.SMALL, CLIENTS, "--set image.tag=previous"));
    node.run("kubectl -n consul rollout status daemonset/consul-client");
    node.run("rm -r share && mv current share");
  }

  /// Returns the session. It has no checks, because a server that restarts fails that of its node.
  private String acquireLock() {
    String created =
        node.awaitSuccess(release.curl("session/create") + " -X PUT -d '{\"NodeChecks\": []}'");
    String session = Integration.json(created).required("ID").asString();
    release.put("lock?acquire=" + session, "held");
    return session;
  }

  private void startWriter() {
    release.consul(
        "acl policy create -name=writer -rules='key_prefix \"written/\" { policy = \"write\" }'");
    release.createApplicationSecret("writer", "-policy-name=writer");
    node.run(
        """
        kubectl -n apps create -f manifests/writer.yaml
        kubectl -n apps wait --for=condition=Ready --timeout=5m pod/writer
        """);
    awaitFurtherWrites();
  }

  private void awaitFurtherWrites() {
    int before = writes().size();
    node.await("ten further writes", this::writes, it -> it.size() >= before + 10);
  }

  private List<String> writes() {
    return node.run("kubectl -n apps logs writer").lines().toList();
  }

  /// The certificates have the Service's name, which `helm test` verifies, a registration is
  /// agentless, and the activity log has it.
  private void assertHasTheFeaturesOfANewInstallation() {
    assertThat(release.runGuide("helm test")).contains("Succeeded");
    node.run(
        release.curl("agent/service/register")
            + " -X PUT -d '{\"Name\": \"web\", \"Address\": \"192.0.2.1\"}'");
    assertThat(release.get("catalog/service/web").findValuesAsString("Node"))
        .containsExactly("_agentless");
    assertThat(release.get("activity?service=web").findValuesAsString("To")).contains("registered");
  }

  private JsonNode secrets() {
    return node.get("-n consul secret consul-secrets").required("data");
  }

  private List<String> nodeIds() {
    return release.servers().stream().map(this::nodeId).toList();
  }

  private String nodeId(Pod server) {
    return node.run(release.curl(server, "agent/self") + " | jq -er .Config.NodeID");
  }
}
