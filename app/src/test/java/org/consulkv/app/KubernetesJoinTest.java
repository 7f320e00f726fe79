package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.app.KubernetesControlPlane.CA;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.consulkv.autojoin.AddressDiscovery;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.ports.SystemClock;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `provider=k8s` against the real API server. There is no kubelet: the test sets the status of
/// pods.
@ProgramTier
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KubernetesJoinTest {
  private static final String TOKEN = "token: reader-token";

  @TempDir static Path folder;
  private KubernetesControlPlane kubernetes;

  @BeforeAll
  void startKubernetes() throws Exception {
    kubernetes = new KubernetesControlPlane(folder);
    kubernetes.startApiServer();
    assertThat(kubernetes.kubectl("create role pods --verb=list --resource=pods"))
        .endsWith("created");
    assertThat(kubernetes.kubectl("create rolebinding pods --role=pods --user=reader"))
        .endsWith("created");
    pod("plain", "app=consul", "", "10.0.0.1", "Running", "True");
    pod("number", "app=consul", "8400", "fd00::2", "Running", "True");
    pod("named", "app=consul", "serf", "10.0.0.3", "Running", "True");
    pod("unready", "app=consul", "", "10.0.0.4", "Running", "False");
    pod("pending", "app=consul", "", "10.0.0.5", "Pending", "True");
    pod("other", "app=web", "", "10.0.0.6", "Running", "True");
  }

  @AfterAll
  void stop() {
    kubernetes.close();
  }

  @Test
  void findsTheReadyPodsThatMatch() {
    assertThat(addresses(CA, TOKEN, "label_selector=\"app in (consul)\""))
        .containsExactlyInAnyOrder("10.0.0.1", "[fd00::2]:8400", "10.0.0.3:8311");
    assertThat(addresses(CA, TOKEN, "field_selector=metadata.name=named host_network=true"))
        .containsExactly("192.0.2.7:9311");
    assertThatThrownBy(() -> addresses(CA, TOKEN, "namespace=kube-system"))
        .hasMessageContaining("403: pods is forbidden: User \"reader\" cannot list");
  }

  @Test
  void usesEachKindOfCredentials() throws IOException {
    Files.writeString(folder.resolve("token"), "reader-token\n");
    Files.writeString(folder.resolve("credential"), "{\"status\":{\"token\":\"reader-token\"}}");
    String key =
        Base64.getEncoder().encodeToString(Files.readAllBytes(folder.resolve("reader-key.pem")));
    for (String user :
        List.of(
            "tokenFile: token",
            "client-certificate: reader.pem, client-key-data: " + key,
            "exec: {command: cat, args: ['" + folder.resolve("credential") + "']}")) {
      assertThat(addresses(CA, user, "label_selector=app=web")).containsExactly("10.0.0.6");
    }
    assertThatThrownBy(() -> addresses(CA, "token: wrong", "")).hasMessageContaining("401");
  }

  @Test
  void verifiesTheServerAsConfigured() {
    assertThat(addresses(CA + ", tls-server-name: kubernetes.test", TOKEN, "")).isNotEmpty();
    assertThat(addresses("insecure-skip-tls-verify: true", TOKEN, "")).isNotEmpty();
    assertThatThrownBy(() -> addresses(CA + ", tls-server-name: other.test", TOKEN, ""))
        .hasMessageContaining("not valid for other.test");
    assertThatThrownBy(() -> addresses("", TOKEN, "")).hasMessageContaining("certificate");
  }

  @Test
  void anAgentJoinsAPodThatAppearsLater() throws IOException {
    String entry =
        "provider=k8s label_selector=app=server kubeconfig=" + kubernetes.kubeconfig(CA, TOKEN);
    try (TestAgent server = new TestAgent("");
        TestAgent client =
            new TestAgent(
                "server = false node_name = \"client\" retry_join = [\"" + entry + "\"]")) {
      pod("server", "app=server", Integer.toString(server.lanPort), "127.0.0.1", "Running", "True");
      Await.until(() -> client.get("/v1/agent/members").contains("node1"));
    }
  }

  private List<String> addresses(String cluster, String user, String settings) {
    String entry =
        "provider=k8s kubeconfig=" + kubernetes.kubeconfig(cluster, user) + " " + settings;
    return new AddressDiscovery(Map.of(), new SystemClock())
        .addresses(AutoJoinEntry.parse(entry).orElseThrow());
  }

  private void pod(
      String name, String labels, String joinPort, String ip, String phase, String ready) {
    String annotation =
        joinPort.isEmpty() ? "" : " --annotations=consul.hashicorp.com/auto-join-port=" + joinPort;
    String spec =
        "{'spec':{'containers':[{'name':'c','image':'c','ports':[{'name':'serf','containerPort':8311,'hostPort':9311}]}]}}";
    assertThat(
            kubernetes.kubectl(
                "run "
                    + name
                    + " --image=c --labels="
                    + labels
                    + annotation
                    + " --overrides="
                    + spec))
        .endsWith("created");
    String status =
        "{'status':{'phase':'%s','podIP':'%s','hostIP':'192.0.2.7','conditions':[{'type':'Ready','status':'%s'}]}}"
            .formatted(phase, ip, ready);
    assertThat(
            kubernetes.kubectl(
                "patch pod " + name + " --subresource=status --type=merge -p " + status))
        .endsWith("patched");
  }
}
