package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A server that lacks the data of its cluster never says that something does not exist.
@Timeout(180)
@ProcessTier
class ServerWithoutDataTest {
  private static final String NO_LEADER = "500 No cluster leader";
  private static final String SERVFAIL = "DNS server failure [response code 2]";
  private static final String WEB =
      "{\"Node\":\"n1\",\"Address\":\"10.0.0.1\",\"Service\":{\"Service\":\"web\",\"Port\":1}}";
  private static final String ACL =
      """
      acl { enabled = true default_policy = "deny" enable_token_persistence = false
        tokens { initial_management = "root" agent = "root" dns = "root" } }
      """;

  /// The routes that describe the agent, its gossip pools or its Raft group, and not stored data.
  private static final Pattern WITHOUT_STORED_DATA =
      Pattern.compile(
          "/v1/(agent/(?!connect/ca).*|status/.*|event/list|(catalog|coordinate)/datacenters"
              + "|operator/(keyring|raft/(configuration|checksums)|vitals|consul-clients|top/callers)"
              + "|internal/(agent-conflicts|doctor|faults|ui/agents))");

  @TempDir Path folder;

  private TestAgent agent(String name, String settings) throws IOException {
    return new TestAgent(
        false,
        """
        node_name = "%s" bind_addr = "127.0.0.1" data_dir = "%s"
        performance { rpc_hold_timeout = "200ms" } %s
        """
            .formatted(name, folder.resolve(name), settings));
  }

  private TestAgent emptyServer(String settings) throws IOException {
    return agent("empty", "server = true bootstrap_expect = 3 " + settings);
  }

  private static String joining(TestAgent other) {
    return " retry_join = [\"127.0.0.1:" + other.lanPort + "\"] ";
  }

  private static List<String> lookUp(TestAgent agent, String service) {
    return agent.dns(service + ".service.consul", "A");
  }

  /// The answers to all stale reads of stored data that claim to know something.
  private static Map<String, String> claims(TestAgent agent) {
    JsonNode paths =
        new ObjectMapper().readTree(agent.get("/v1/agent/openapi.json").substring(4)).path("paths");
    Map<String, String> answers = new TreeMap<>();
    for (Map.Entry<String, JsonNode> route : paths.properties()) {
      if (route.getValue().has("get") && !WITHOUT_STORED_DATA.matcher(route.getKey()).matches()) {
        String path =
            route
                .getKey()
                .replace("{kind}", "service-defaults")
                .replaceAll("\\{[^}]*}", "5f423562-aca1-53c3-e121-cb0eb2ea1cd3");
        answers.put(
            route.getKey(), agent.get(path + "?stale&source=a&destination=b&by=source&name=a"));
      }
    }
    assertThat(answers.values()).filteredOn(NO_LEADER::equals).hasSizeGreaterThan(40);
    answers.values().removeIf(answer -> !answer.matches("(?s)(200|404).*"));
    return answers;
  }

  @Test
  void answersNoReadAndExportsNothingBeforeItsClusterHasFormed() throws IOException {
    try (var server = emptyServer(TestAgent.TELEMETRY);
        var client = agent("client", joining(server))) {
      Await.until(() -> client.get("/v1/status/leader").equals("200 \"\""));

      assertThat(server.get("/v1/agent/metrics?format=prometheus"))
          .contains("\nconsul_raft_term")
          .doesNotContain(
              "\nconsul_state_nodes", "\nconsul_state_kv_entries", "\nconsul_health_keys");
      for (TestAgent agent : List.of(server, client)) {
        assertThat(agent.get("/v1/kv/?recurse&stale")).isEqualTo(NO_LEADER);
        assertThat(claims(agent)).isEmpty();
        assertThat(lookUp(agent, "web")).containsExactly(SERVFAIL);
        assertThat(agent.dns("n1.node.consul", "A")).containsExactly(SERVFAIL);
        assertThat(agent.get("/v1/health/service/web?cached")).isEqualTo(NO_LEADER);
        assertThat(agent.put("/v1/txn?stale", "[{\"KV\":{\"Verb\":\"get-tree\",\"Key\":\"\"}}]"))
            .isEqualTo(NO_LEADER);
        assertThat(agent.consul("kv", "export", "-stale")).startsWith("1 ");
        Path backup = folder.resolve("backup.snap");
        assertThat(agent.consul("snapshot", "save", "-stale", backup.toString())).startsWith("1 ");
        assertThat(backup).doesNotExist();
      }
    }
  }

  @Test
  void passesRequestsOnFromItsFirstMomentInAHealthyCluster() throws IOException {
    try (var old = agent("old", "server = true bootstrap = true " + ACL)) {
      Await.until(() -> old.put("/v1/catalog/register?token=root", WEB).equals("200 true"));
      old.put("/v1/kv/a?token=root", "1");

      try (var added = agent("added", "server = true " + ACL + joining(old))) {
        Await.until(() -> {
          assertThat(added.get("/v1/kv/a?stale&raw&token=root")).matches("200 1|500 .*");
          assertThat(lookUp(added, "web")).containsAnyOf("10.0.0.1", SERVFAIL);
          return added.agent.server().orElseThrow().store().keys() == 1;
        });
        assertThat(added.get("/v1/kv/a?stale&raw&token=root")).isEqualTo("200 1");
      }
    }
  }

  @Test
  void passesStaleReadsToASurvivorOfAnOutage() throws IOException {
    String settings = "server = true bootstrap_expect = 2 ";
    try (var first = agent("first", settings);
        var second = agent("second", settings + joining(first))) {
      Await.until(() -> first.put("/v1/catalog/register", WEB).equals("200 true"));
      Await.until(() -> first.put("/v1/kv/a", "1").equals("200 true"));
      first.stop();
      Await.until(() -> second.get("/v1/kv/a").startsWith("500"));

      try (var empty = emptyServer(joining(second))) {
        Await.until(() -> empty.get("/v1/kv/a?stale&raw").equals("200 1"));
        assertThat(lookUp(empty, "web")).containsExactly("10.0.0.1");
      }
    }
  }

  @Test
  void passesManyWaitingStaleReadsToASurvivorOfAnOutage() throws IOException {
    String settings = "server = true bootstrap_expect = 2 ";
    try (var first = agent("first", settings);
        var second = agent("second", settings + joining(first));
        var empty = emptyServer("performance { rpc_hold_timeout = \"20s\" }")) {
      Await.until(() -> second.put("/v1/kv/a", "1").equals("200 true"));
      Await.until(() -> second.get("/v1/kv/a?raw").equals("200 1"));
      first.stop();
      Await.until(() -> second.get("/v1/kv/a").startsWith("500"));
      Account waiting = empty.agent.resources().openRequests();
      long idleBytes = waiting.usedBytes();
      List<CompletableFuture<String>> reads =
          Stream.generate(() ->
                  CompletableFuture.supplyAsync(
                      () -> empty.get("/v1/kv/a?stale&raw"), Thread::startVirtualThread))
              .limit(20)
              .toList();
      Await.until(() -> waiting.usedBytes() >= idleBytes + 10 * FairQueue.WAITER_BYTES);

      empty.agent.join("127.0.0.1:" + second.lanPort, false);

      assertThat(reads).extracting(CompletableFuture::join).containsOnly("200 1");
    }
  }

  @Test
  void acceptsTheInitialManagementTokenFromTheFirstMomentOfItsCluster() throws IOException {
    String settings =
        ACL + "server = true bootstrap_expect = 2 performance { rpc_hold_timeout = \"60s\" }";
    try (var first = agent("first", settings)) {
      var write =
          CompletableFuture.supplyAsync(
              () -> first.put("/v1/kv/a?token=root", "1"), Thread::startVirtualThread);
      try (var _ = agent("second", settings + joining(first))) {
        assertThat(write.join()).isEqualTo("200 true");
      }
    }
  }

  @Test
  void neitherRejectsNorAcceptsAToken() throws IOException {
    try (var server = emptyServer(ACL);
        var client = agent("client", ACL + joining(server))) {
      Await.until(() -> client.get("/v1/status/leader").equals("200 \"\""));

      for (String path :
          List.of("/v1/kv/a?stale&token=root", "/v1/acl/token/self?stale&token=root")) {
        assertThat(server.get(path)).isEqualTo(NO_LEADER);
        assertThat(client.get(path)).isEqualTo(NO_LEADER);
      }
      for (String path : List.of("/v1/agent/services", "/v1/agent/members?token=root")) {
        assertThat(server.get(path)).isEqualTo(NO_LEADER);
        assertThat(client.get(path)).startsWith("403 Permission denied: no server can check");
      }
    }
  }

  @Test
  void leavesTheStaleAnswersOfClientAgentsAlone() throws IOException {
    try (var old = agent("old", "server = true bootstrap = true " + ACL);
        var client = agent("client", ACL + joining(old))) {
      Await.until(() -> old.put("/v1/catalog/register?token=root", WEB).equals("200 true"));
      Await.until(() -> lookUp(client, "web").equals(List.of("10.0.0.1")));
      String instances = "/v1/catalog/service/web?stale&token=root";
      assertThat(client.get(instances)).contains("10.0.0.1");
      Await.until(() -> client.get("/v1/agent/self?token=root").startsWith("200"));
      old.stop();

      try (var _ = emptyServer(ACL + joining(client))) {
        Await.until(() -> client.get("/v1/status/leader").equals("200 \"\""));

        assertThat(lookUp(client, "typo")).containsExactly(SERVFAIL);
        assertThat(lookUp(client, "web")).containsExactly("10.0.0.1");
        assertThat(client.get(instances)).contains("10.0.0.1");
      }
    }
  }
}
