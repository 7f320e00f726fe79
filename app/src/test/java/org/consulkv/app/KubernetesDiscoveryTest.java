package org.consulkv.app;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.consulkv.app.KubernetesNode.Pod;
import org.consulkv.testkit.tier.KubernetesTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Runs applications without client agents against the chart with its default values, so kube-proxy
/// sends each connection to any server. `src/test/helm/applications.yaml` has the applications,
/// which log one line for each request. The tests count those lines, and print the counts.
@KubernetesTier
class KubernetesDiscoveryTest {
  @RegisterExtension static final HelmRelease release = new HelmRelease();

  private static final KubernetesNode node = release.node;

  @BeforeAll
  static void install() {
    release.install(3, "");
    release.consul(
        """
        acl policy create -name=holder \
        -rules='key_prefix "locks/" { policy = "write" } session "_agentless" { policy = "write" }'\
        """);
    release.createApplicationSecret("holder", "-policy-name=holder");
    for (String application : List.of("worker", "caller")) {
      release.createApplicationSecret(application, "-service-identity=" + application);
    }
    release.runGuide("secret generic web-consul");
    node.write(
        "web.yaml",
        HelmRelease.guide("kind: Deployment")
            .replace("registry.example.com/web:1", "registry.example.com/consul-kv:next")
            .replace("[/web]", "[busybox, httpd, -f, -p, '8080', -h, /etc]"));
    node.run("kubectl -n apps create -f web.yaml -f manifests/applications.yaml");
  }

  @BeforeEach
  void awaitApplications() {
    release.awaitServers(3);
    awaitInstances("web", 3);
    awaitInstances("worker", 3);
    node.run("kubectl -n apps wait --for=condition=Ready --timeout=5m pod/caller pod/holder");
    node.await("a successful call", KubernetesDiscoveryTest::calls, it -> it.contains("call 200"));
  }

  @AfterEach
  void noCallHasFailed() {
    assertThat(calls()).filteredOn(line -> line.startsWith("call")).containsOnly("call 200");
  }

  @Test
  void threeBackendsAreThreeEntriesAndEveryHeartbeatIsAccepted() {
    Tally heartbeats = new Tally(KubernetesDiscoveryTest::heartbeats);

    assertThat(heartbeats.awaitCounts("steady state", 30)).containsOnlyKeys("heartbeat 200");

    for (Pod server : release.servers()) {
      assertThat(instances(server, "web")).isEqualTo(passing(pods("web")));
      assertThat(instances(server, "worker")).isEqualTo(passing(pods("worker")));
    }
  }

  @Test
  void aDeregisteredInstanceIsGoneOnEveryServer() {
    node.run("kubectl -n apps scale deployment web worker --replicas=2");
    try {
      for (String service : List.of("web", "worker")) {
        List<Pod> remaining = node.await("two pods", () -> pods(service), it -> it.size() == 2);
        for (Pod server : release.servers()) {
          assertThat(instances(server, service)).isEqualTo(passing(remaining));
        }
      }
    } finally {
      node.run("kubectl -n apps scale deployment web worker --replicas=3");
    }
  }

  @Test
  void aRollingRestartOfTheBackendsFailsNoCall() {
    List<String> before = passing(pods("web"));
    Tally calls = new Tally(KubernetesDiscoveryTest::calls);

    node.run("kubectl -n apps rollout restart deployment/web");
    node.run("kubectl -n apps rollout status deployment/web");
    awaitInstances("web", 3);

    assertThat(passing(pods("web"))).doesNotContainAnyElementsOf(before);
    assertThat(calls.awaitCounts("restart of the backends", 100))
        .containsOnlyKeys("lookup 200", "call 200");
  }

  @Test
  void aRollingRestartOfTheServersMakesNoInstanceCriticalAndReleasesNoLock() {
    node.awaitSuccess(release.curl("kv/locks/job/.lock") + " | jq -e '.[0].Session'");
    JsonNode lock = release.get("kv/locks/job/.lock");
    int restarts = pods("holder").getFirst().restarts();
    List<String> before = release.servers().stream().map(Pod::uid).toList();
    String changes = statusChanges();
    Tally calls = new Tally(KubernetesDiscoveryTest::calls);
    Tally heartbeats = new Tally(KubernetesDiscoveryTest::heartbeats);

    node.run("kubectl -n consul rollout restart statefulset/consul-server");
    release.awaitRollout();
    release.awaitServers(3);
    // These heartbeats take longer than a TTL, so a timer that the restart has orphaned expires.
    new Tally(KubernetesDiscoveryTest::heartbeats).awaitCounts("after the restart", 30);

    assertThat(release.servers()).map(Pod::uid).doesNotContainAnyElementsOf(before);
    calls.awaitCounts("restart of the servers", 100);
    Map<String, Long> sent = heartbeats.awaitCounts("restart of the servers", 30);
    assertThat(statusChanges()).hasLineCount(6).isEqualTo(changes);
    assertThat(release.get("kv/locks/job/.lock")).isEqualTo(lock);
    assertThat(pods("holder").getFirst().restarts()).isEqualTo(restarts);
    assertThat(sent).containsOnlyKeys("heartbeat 200");
    for (String service : List.of("web", "worker")) {
      assertThat(instances(release.servers().getFirst(), service))
          .isEqualTo(passing(pods(service)));
    }
  }

  private static void awaitInstances(String service, int count) {
    List<Pod> pods =
        node.await(
            count + " pods of " + service,
            () -> pods(service),
            it -> it.size() == count && it.stream().allMatch(Pod::isReady));
    Pod server = release.servers().getFirst();
    node.await(
        "the instances " + passing(pods), () -> instances(server, service), passing(pods)::equals);
  }

  /// Returns the address and status of every catalog entry of a service.
  private static List<String> instances(Pod server, String service) {
    return Integration.json(
            node.run(release.curl(server, "health/service/" + service + "?consistent")))
        .valueStream()
        .map(entry ->
            entry.at("/Service/Address").asString()
                + " "
                + entry.path("Checks").findValuesAsString("Status"))
        .sorted()
        .toList();
  }

  /// Returns a line for each check of an instance. It differs after any change of the status,
  /// however short, and after a removal.
  private static String statusChanges() {
    return node.run(
        release.curl("health/node/_agentless?details&consistent")
            + " | jq -c '.[] | [.CheckID, .CreateIndex, .ChangeCount, .Changes[].Status]'");
  }

  private static List<String> passing(List<Pod> pods) {
    return pods.stream().map(pod -> pod.address() + " [passing]").sorted().toList();
  }

  private static List<Pod> pods(String application) {
    return node.pods("apps", "app=" + application);
  }

  private static List<String> heartbeats() {
    return node.run("kubectl -n apps logs -l app=worker --tail=-1").lines().toList();
  }

  private static List<String> calls() {
    return node.run("kubectl -n apps logs caller").lines().toList();
  }

  /// Counts the equal lines that a log has gained since the creation of this object.
  private static final class Tally {
    private final Supplier<List<String>> log;
    private final List<String> before;

    Tally(Supplier<List<String>> log) {
      this.log = log;
      before = log.get();
    }

    /// Waits until the log has gained at least that many lines, and prints the counts.
    @CanIgnoreReturnValue
    Map<String, Long> awaitCounts(String title, int minimum) {
      Map<String, Long> counts =
          node
              .await(minimum + " further lines", log, it -> it.size() >= before.size() + minimum)
              .stream()
              .collect(groupingBy(line -> line, TreeMap::new, counting()));
      for (String line : before) {
        counts.computeIfPresent(line, (_, count) -> count == 1 ? null : count - 1);
      }
      System.out.println(title + ": " + counts);
      return counts;
    }
  }
}
