package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.app.FakeKubelet.Pod;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Applies `release/kubernetes` with the commands of docs/guides/install.md. The API server, the
/// controllers and the servers are real; [FakeKubelet] connects them.
@ProgramTier
class KubernetesManifestsTest {
  private static final Path GUIDE = Path.of("../docs/guides/install.md");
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
    kubernetes.startControllers("statefulset,disruption");
  }

  @AfterEach
  void stop() {
    kubelet.close();
    kubernetes.close();
  }

  /// One test, because each step needs the cluster of the previous one.
  @Test
  @Timeout(900)
  void theServersKeepTheirDataAndTheirMajority() throws Exception {
    formASecureCluster();
    returnAtOnceWithNewAddresses();
    keepTheirMajorityInARollingUpdate();
    areEvictedOneAtATime();
    replaceALostVolume();
    areAliveButNotReadyWithoutAMajority();
  }

  private void formASecureCluster() throws Exception {
    Files.createSymbolicLink(
        folder.resolve("kubernetes"), Path.of("../release/kubernetes").toRealPath());
    // The namespace admits only pods that meet the restricted security standard.
    assertThat(runGuide("kubectl apply -k")).doesNotContain("Warning");
    await("three ready servers", this::allAreReady);

    assertThat(consul(first(), "kv put a first")).startsWith("Success");
    assertThat(consul(first(), "kv get -token=anonymous a")).contains("response code: 403");
    assertAllAreVotersAtTheirAddresses();
    for (String service : List.of("consul", "consul-server")) {
      String selector =
          kubelet.get("services/" + service).at("/spec/selector").properties().stream()
              .map(label -> label.getKey() + "=" + label.getValue().asText())
              .collect(Collectors.joining(","));
      assertThat(kubelet.get("pods?labelSelector=" + selector).path("items")).hasSize(3);
    }
  }

  private void returnAtOnceWithNewAddresses() {
    Map<String, String> before = addresses();
    kubelet.cutPower();
    assertThat(kubernetes.send("DELETE", FakeKubelet.NAMESPACE + "pods", "")).startsWith("200");
    await("three ready servers", this::allAreReady);

    assertThat(addresses().entrySet()).doesNotContainAnyElementsOf(before.entrySet());
    for (Pod pod : kubelet.pods()) {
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
    assertThat(runGuide("rollout restart")).contains("restarted");
    List<String> stopped = new ArrayList<>();
    await(
        "the end of the update",
        pod -> {
          assertThat(kubelet.pods()).as("the servers that remain").hasSize(2);
          for (Pod other : kubelet.pods()) {
            if (!stopped.isEmpty()) {
              assertThat(consul(other, "kv get -stale a")).isEqualTo(stopped.getLast());
            }
          }
          assertThat(consul(first(), "kv put a " + pod.name))
              .as(kubelet::logs)
              .startsWith("Success");
          for (Pod other : kubelet.pods()) {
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

    for (Pod pod : kubelet.pods()) {
      assertThat(consul(pod, "kv get -stale a")).isEqualTo("consul-server-0");
    }
    assertAllAreVotersAtTheirAddresses();
  }

  private void areAliveButNotReadyWithoutAMajority() {
    assertThat(kubernetes.kubectl("-n consul scale statefulset consul-server --replicas=1"))
        .endsWith("scaled");
    await("one server", () -> kubelet.pods().size() == 1);

    assertThat(kubelet.passes(first(), "readinessProbe")).isFalse();
    await("a live server", () -> kubelet.passes(first(), "livenessProbe"));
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
              && kubelet.pods().stream()
                  .allMatch(pod ->
                      peers.matches(
                          "(?s).*%s +\\S+ +%s:8300 +\\w+ +true.*"
                              .formatted(pod.name, pod.address)));
        });
  }

  private boolean allAreReady() {
    return kubelet.pods().stream().filter(Pod::isReady).count() == 3;
  }

  private Pod first() {
    return kubelet.pods().iterator().next();
  }

  private Map<String, String> addresses() {
    return kubelet.pods().stream().collect(Collectors.toMap(pod -> pod.name, pod -> pod.address));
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
  private String runGuide(String text) throws IOException, InterruptedException {
    String block =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(GUIDE))
            .results()
            .map(match -> match.group(1))
            .filter(commands -> commands.contains(text))
            .findFirst()
            .orElseThrow();
    String consul = "consul() { '" + String.join("' '", FakeKubelet.java()) + "' \"$@\"; }\n";
    Path script = Files.writeString(folder.resolve("guide.sh"), consul + block);
    Path log = folder.resolve("guide.log");
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-e", script.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    shell.environment().put("HOME", folder.toString());
    shell.environment().put("KUBECONFIG", kubernetes.administrator.toString());
    shell.environment().put("PATH", Programs.directory() + "/bin:" + System.getenv("PATH"));
    return new Integration.Program(shell.start(), log).exitsWith(0);
  }
}
