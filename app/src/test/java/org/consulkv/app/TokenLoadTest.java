package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Follows an operator who finds a noisy client's token in a cluster, limits it, and removes the
/// limit.
@Timeout(180)
@ProcessTier
class TokenLoadTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";
  private static final String ACCESSOR = "6a1253d2-1785-24fd-91c2-f8e78c745511";
  private static final String NOISY = "9b7e2f1f-6f0c-4a11-8e1c-2a0f7d9b4c56";
  private static final String ACL =
      """
      acl { enabled = true default_policy = "deny" tokens { initial_management = "%1$s" agent = "%1$s" } }
      telemetry { prometheus_retention_time = "1m" disable_hostname = true }
      """
          .formatted(ROOT);
  private static final String SERVER = ACL + "server = true bootstrap_expect = 3";
  private static final String READ = "/v1/kv/app/a?stale&token=" + NOISY;

  @TempDir Path folder;

  @Test
  void limitsATokenOnAllServersUntilItsLimitIsDeleted() throws IOException {
    try (TestCluster cluster = new TestCluster(folder)) {
      List<TestAgent> servers =
          List.of(
              cluster.start("s1", SERVER),
              cluster.start("s2", SERVER),
              cluster.start("s3", SERVER));
      TestAgent client = cluster.start("c1", ACL);
      Await.until(() -> client.get("/v1/health/node/c1?token=" + ROOT).contains("passing"));
      createToken(client);
      assertThat(client.put("/v1/kv/app/a?token=" + NOISY, "1")).isEqualTo("200 true");
      String session =
          client.put("/v1/session/create?token=" + NOISY, "{\"TTL\":\"10m\"}").split("\"", -1)[3];
      assertThat(client.put("/v1/kv/app/b?check-ttl=10m&token=" + NOISY, "")).isEqualTo("200 true");
      assertThat(
              client.put(
                  "/v1/agent/check/register?token=" + NOISY, "{\"Name\":\"beat\",\"TTL\":\"10m\"}"))
          .startsWith("200");
      Await.until(() -> client.get("/v1/health/node/c1?token=" + ROOT).contains("beat"));
      servers.forEach(server -> Await.until(() -> server.get(READ).startsWith("200")));

      try (Socket watcher = new Socket(InetAddress.getLoopbackAddress(), servers.getFirst().port)) {
        watcher
            .getOutputStream()
            .write(
                ("GET " + READ + "&index=" + index(client) + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                    .getBytes(UTF_8));
        Await.until(() -> top(client, ROOT).matches("(?s).* 1 +- +importer.*"));
      }
      Await.until(() -> top(client, ROOT).matches("(?s).* 0 +- +importer.*"));
      assertThat(top(client, ROOT))
          .containsPattern(ACCESSOR + ".* - +importer")
          .containsPattern("app/ +2 ");
      assertThat(top(client, NOISY)).contains(ACCESSOR).doesNotContain("importer");
      assertThat(servers)
          .allMatch(it -> it.metric("callers_requests{caller=\"token:" + ACCESSOR) > 0);

      assertThat(limit(client, ROOT, "set", "-rate=1", ACCESSOR)).startsWith("Limited token");
      cluster.agents().forEach(TokenLoadTest::awaitRefusal);
      for (int i = 0; i < 5; i++) {
        assertThat(client.put("/v1/session/renew/" + session + "?token=" + NOISY, ""))
            .startsWith("200");
        assertThat(client.put("/v1/kv-heartbeat/app/b?token=" + NOISY, "")).startsWith("200");
        assertThat(client.put("/v1/agent/check/pass/beat?token=" + NOISY, "")).startsWith("200");
        assertThat(limit(client, NOISY, "list")).contains(ACCESSOR + "  1/s");
        assertThat(client.get("/v1/kv/app/a?token=" + ROOT)).startsWith("200");
      }
      Await.until(() -> client.get("/v1/health/state/passing?token=" + ROOT).contains("beat"));
      assertThat(top(client, NOISY)).containsPattern(ACCESSOR + ".* (?!0.0)[0-9.]+ +0 +1/s");

      TestAgent follower = cluster.follower();
      String name = follower.agent.config().node().name();
      cluster.stop(follower);
      assertThat(top(client, ROOT)).contains("Skipped server " + name, ACCESSOR);
      TestAgent restarted = cluster.start(name, SERVER);
      awaitRefusal(restarted);

      assertThat(limit(client, NOISY, "delete", ACCESSOR)).startsWith("Removed the limit");
      Await.until(
          () -> IntStream.range(0, 20).allMatch(_ -> restarted.get(READ).startsWith("200")));
    }
  }

  private static void createToken(TestAgent agent) {
    String rules =
        """
        operator = "write" key_prefix "app/" { policy = "write" }
        session_prefix "" { policy = "write" } node_prefix "" { policy = "write" }
        """;
    agent.consul("acl", "policy", "create", "-token=" + ROOT, "-name=app", "-rules=" + rules);
    assertThat(
            agent.consul(
                "acl",
                "token",
                "create",
                "-token=" + ROOT,
                "-policy-name=app",
                "-description=importer",
                "-accessor=" + ACCESSOR,
                "-secret=" + NOISY))
        .startsWith("AccessorID");
  }

  private static String index(TestAgent agent) {
    return agent.get(READ).replaceAll("(?s).*\"ModifyIndex\": ?([0-9]+).*", "$1");
  }

  private static void awaitRefusal(TestAgent agent) {
    Await.until(() -> {
      try (Response response = agent.client().get(READ).send()) {
        return response.status() == 429 && response.header("Retry-After").equals("1");
      }
    });
  }

  private static String top(TestAgent agent, String token) {
    return agent.consul("operator", "top", "-token=" + token);
  }

  private static String limit(TestAgent agent, String token, String action, String... more) {
    return agent.consul(
        Stream.concat(Stream.of("operator", "limit", action, "-token=" + token), Stream.of(more))
            .toArray(String[]::new));
  }
}
