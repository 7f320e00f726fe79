package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings whose effect existing installations of Consul rely on.
@Timeout(120)
@ProcessTier
class ConsulSettingsTest {
  private static TestAgent clientOf(TestAgent server, String settings) throws IOException {
    var client =
        new TestAgent(
            "server = false, node_name = \"client\", retry_join = [\"127.0.0.1:%d\"] %s"
                .formatted(server.lanPort, settings));
    client.awaitRegistered();
    return client;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bootstrap_expect = 1",
        "server = true, bootstrap = true",
        "bootstrap = true, bootstrap_expect = 1"
      })
  void aDevelopmentAgentMayBootstrapAlone(String settings) throws IOException {
    try (var agent = new TestAgent(settings)) {
      assertThat(agent.put("/v1/kv/a", "1")).isEqualTo("200 true");
    }
  }

  @Test
  void aDevelopmentAgentCannotWaitForOtherServers() {
    assertThatThrownBy(() -> new TestAgent("bootstrap_expect = 3"))
        .hasMessageContaining("not allowed in dev mode");
  }

  @Test
  void joinsALocalAgentAtTheUnspecifiedAddress() throws IOException {
    try (var server = new TestAgent("");
        var client = new TestAgent("server = false, node_name = \"client\"")) {
      for (String host : List.of("0.0.0.0", "[::]", "")) {
        assertThat(client.consul("join", host + ":" + server.lanPort)).startsWith("Successfully");
      }
    }
  }

  /// Without a hosts file, the machine's name does not happen to stand for 127.0.0.1.
  @Test
  void aCommandReachesTheUnspecifiedAddressWithoutTheNameOfTheMachine(@TempDir Path folder)
      throws IOException, InterruptedException {
    Path program = Path.of(System.getProperty("consul.dist"), "bin", "consul");
    try (var agent = new TestAgent("")) {
      var command = new ProcessBuilder(program.toString(), "members").redirectErrorStream(true);
      Path hosts = Files.createFile(folder.resolve("hosts"));
      command.environment().put("CONSUL_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts);
      command.environment().put("CONSUL_HTTP_ADDR", "0.0.0.0:" + agent.port);
      Process process = command.start();
      assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("node1");
      assertThat(process.waitFor()).isZero();
    }
  }

  @Test
  void asksALocalRecursorAtTheUnspecifiedAddress() throws IOException {
    try (var recursor = new FixedAddressDnsServer();
        var agent =
            new TestAgent(
                "recursors = [\"%s\"]"
                    .formatted(recursor.address().replace("127.0.0.1", "0.0.0.0")))) {
      assertThat(agent.dns("web.example.com", "A")).containsExactly("192.0.2.1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"max_query_time", "default_query_time"})
  void oneQueryTimeAloneEndsWaits(String key) throws IOException {
    String setting = key + " = \"50ms\"";
    String wait = key.startsWith("max") ? "&wait=9m" : "";
    try (var server = new TestAgent(setting);
        var client = clientOf(server, "")) {
      assertWaitsEnd(server, wait);
      assertQueriesEnd(client, wait);
    }
    try (var server = new TestAgent("");
        var client = clientOf(server, setting)) {
      assertWaitsEnd(client, wait);
    }
  }

  private static void assertWaitsEnd(TestAgent agent, String wait) {
    assertQueriesEnd(agent, wait);
    agent.put("/v1/agent/service/register", "{\"Name\":\"web\"}");
    String hash;
    try (Response service = agent.client().get("/v1/agent/service/web").sendOk()) {
      hash = service.header("X-Consul-Contenthash");
    }
    assertEnds(agent, "/v1/agent/service/web?hash=" + hash + wait);
  }

  private static void assertQueriesEnd(TestAgent agent, String wait) {
    agent.put("/v1/kv/a", "1");
    for (String target :
        List.of(
            "/v1/kv/a?index=999",
            "/v1/kv/a?stale&index=999",
            "/v1/catalog/nodes?index=999",
            "/v1/session/list?consistent&index=999",
            "/v1/health/service/consul?index=999",
            "/v1/health/service/consul?cached&index=999")) {
      assertEnds(agent, target + wait);
    }
  }

  private static void assertEnds(TestAgent agent, String target) {
    agent.client().withTimeout(Duration.ofSeconds(20)).get(target).sendOk().close();
  }

  @Test
  void answersInTheDomainThatWasAsked() throws IOException {
    String setting = "alt_domain = \"alt\"";
    try (var server = new TestAgent(setting);
        var client = clientOf(server, setting)) {
      server.put(
          "/v1/catalog/register",
          "{\"Node\":\"n\",\"Address\":\"10.0.0.1\",\"Service\":{\"Service\":\"web\",\"Port\":8}}");
      server.answer("POST", "/v1/query", "{\"Name\":\"q\",\"Service\":{\"Service\":\"web\"}}");
      for (TestAgent agent : List.of(server, client)) {
        for (String domain : List.of("consul", "alt", "consul", "alt")) {
          String target = "1 1 8 n.node.dc1." + domain + ".";
          assertThat(agent.dns("web.service." + domain, "SRV")).containsExactly(target);
          assertThat(agent.dns("q.query." + domain, "SRV")).containsExactly(target);
          assertThat(agent.dns(domain, "NS")).containsExactly("node1.node.dc1." + domain + ".");
          assertThat(agent.dns(domain, "SOA").getFirst()).startsWith("ns." + domain + ". ");
        }
      }
    }
  }

  @Test
  void callsTheServerPortFromTheBindAddress(@TempDir Path folder) throws IOException {
    String common = "bind_addr = \"127.0.0.%1$d\", node_name = \"n%1$d\", data_dir = \"%2$s/%1$d\"";
    String join = " retry_join = [\"127.0.0.2:%d\"]";
    try (var leader =
            new TestAgent(false, common.formatted(2, folder) + " server = true, bootstrap = true");
        var follower =
            new TestAgent(
                false,
                common.formatted(3, folder) + join.formatted(leader.lanPort) + " server = true");
        var client =
            new TestAgent(false, common.formatted(4, folder) + join.formatted(leader.lanPort))) {
      follower.awaitRegistered();
      client.awaitRegistered();
      Await.until(() -> leader.get("/v1/operator/raft/configuration").contains("127.0.0.3"));
      assertThat(follower.put("/v1/kv/a", "1")).isEqualTo("200 true");
      assertThat(client.consul("snapshot", "save", folder + "/snap")).startsWith("Saved");
      assertThat(sourcesOfConnectionsTo(Set.of(leader.serverPort, follower.serverPort)))
          .containsExactly(2, 3, 4);
    }
  }

  /// Returns the last byte of each source address. Linux also lists recently closed connections.
  private static Set<Integer> sourcesOfConnectionsTo(Set<Integer> ports) throws IOException {
    Set<Integer> sources = new TreeSet<>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] fields = line.strip().split("[ :]+", -1);
        if (fields[1].endsWith("00007F")
            && !fields[3].endsWith("0100007F") // an earlier test with the same port
            && ports.contains(HexFormat.fromHexDigits(fields[4]))) {
          int end = fields[1].length() - "00007F".length();
          sources.add(HexFormat.fromHexDigits(fields[1], end - 2, end));
        }
      }
    }
    return sources;
  }
}
