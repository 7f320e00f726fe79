package org.consulkv.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two clusters with the same datacenter name. The key `owner` has the name of each one's server.
@Timeout(180)
@ProcessTier
class TwoClustersTest {
  private static final String OWNER = "/v1/kv/owner?raw";
  private static final String MEMBERS = "/v1/agent/members";

  private final List<TestAgent> agents = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stopAgents() throws IOException {
    for (TestAgent agent : agents.reversed()) {
      agent.close();
    }
  }

  private TestAgent start(String directory, String settings) throws IOException {
    var agent =
        new TestAgent(
            false,
            """
            data_dir = "%s" bind_addr = "127.0.0.1" performance { raft_multiplier = 1 }
            gossip_lan { probe_interval = "300ms" probe_timeout = "200ms" }
            """
                    .formatted(folder.resolve(directory))
                + settings);
    agents.add(agent);
    return agent;
  }

  private static void await(TestAgent agent, String path, String expected) {
    Await.until(
        Duration.ofSeconds(25), () -> agent.get(path).contains(expected), () -> agent.get(path));
  }

  private static String portsOf(TestAgent agent) {
    return " ports { serf_lan = %d server = %d } ".formatted(agent.lanPort, agent.serverPort);
  }

  private static String joining(TestAgent agent) {
    return " retry_join = [\"127.0.0.1:%d\"] ".formatted(agent.lanPort);
  }

  private TestAgent server(String name, String settings) throws IOException {
    TestAgent server =
        start(name, "server = true bootstrap = true node_name = \"" + name + "\" " + settings);
    Await.until(() -> server.put("/v1/kv/owner", name).equals("200 true"));
    return server;
  }

  private TestAgent client(String name, String settings) throws IOException {
    return start(name, "node_name = \"" + name + "\" " + settings);
  }

  private static String join(TestAgent agent, TestAgent other) {
    return agent.put("/v1/agent/join/127.0.0.1:" + other.lanPort, "");
  }

  @Test
  void aMovedClientTakesNobodyAlongAndIsMissedByItsFormerCluster() throws IOException {
    TestAgent alpha = server("alpha", "");
    TestAgent beta = server("beta", "");
    TestAgent staying = client("staying", joining(alpha));
    TestAgent before = client("moving", joining(alpha));
    await(before, MEMBERS, "staying");
    before.awaitRegistered();
    before.stop();

    TestAgent moved = client("moving", joining(beta) + portsOf(before));

    await(moved, OWNER, "200 beta");
    await(beta, "/v1/catalog/nodes", "moving");
    assertThat(beta.get(MEMBERS)).doesNotContain("alpha", "staying");
    await(alpha, "/v1/health/node/moving", "critical");
    assertThat(staying.get(MEMBERS)).doesNotContain("beta");
    assertThat(beta.get("/v1/catalog/nodes")).doesNotContain("alpha", "staying");
  }

  @Test
  void refusesMistakenJoinsInEveryDirection() throws IOException {
    TestAgent alpha = server("alpha", "");
    TestAgent beta = server("beta", "");
    TestAgent client = client("client", joining(alpha));
    await(client, OWNER, "200 alpha");

    assertThat(join(client, beta)).startsWith("500").contains("another cluster", "retry_join");
    assertThat(join(beta, client)).startsWith("500");
    assertThat(join(alpha, beta)).startsWith("500");
    assertThat(client.get(MEMBERS)).doesNotContain("beta");
    assertThat(beta.get(MEMBERS)).doesNotContain("alpha", "client");

    alpha.stop();
    assertThat(join(beta, client)).startsWith("500");
    assertThat(client.get(MEMBERS)).doesNotContain("beta");

    assertThat(join(client, beta)).startsWith("200");
    await(client, OWNER, "200 beta");
  }

  @Test
  void doesNotCallAnotherClustersServerAtTheAddressOfItsOwn() throws IOException {
    server("beta", "").stop();
    TestAgent alpha = server("alpha", "");
    TestAgent client =
        client(
            "client",
            "gossip_lan { probe_interval = \"1m\" } performance { rpc_hold_timeout = \"1s\" }");
    assertThat(join(client, alpha)).startsWith("200");
    await(client, OWNER, "200 alpha");
    alpha.stop();

    TestAgent beta = server("beta", portsOf(alpha));

    assertThat(client.put("/v1/kv/owner", "client")).startsWith("500");
    assertThat(client.get(OWNER)).startsWith("500");
    assertThat(beta.get(OWNER)).isEqualTo("200 beta");
  }

  @Test
  void runningAndRestartedClientsJoinARebuiltCluster() throws IOException {
    TestAgent first = server("first", "");
    TestAgent running = client("running", joining(first));
    TestAgent stopped = client("stopped", joining(first));
    await(running, OWNER, "200 first");
    await(stopped, OWNER, "200 first");
    stopped.stop();
    first.stop();

    TestAgent second = server("second", portsOf(first));
    TestAgent restarted = client("stopped", joining(first));

    await(running, OWNER, "200 second");
    await(restarted, OWNER, "200 second");
    await(second, "/v1/health/node/running", "serfHealth");
    await(second, "/v1/health/node/stopped", "serfHealth");
  }

  @Test
  void aClientWithoutRetryJoinFollowsServersThatAreRebuiltInPlaceOrJoinIt() throws IOException {
    TestAgent first = server("first", "");
    TestAgent client = client("client", "");
    assertThat(join(client, first)).startsWith("200");
    await(client, OWNER, "200 first");
    first.stop();

    TestAgent rebuilt =
        start("empty", "server = true bootstrap = true node_name = \"first\"" + portsOf(first));
    await(client, OWNER, "404");
    await(rebuilt, MEMBERS, "client");
    rebuilt.stop();

    TestAgent elsewhere = server("elsewhere", joining(client));
    await(client, OWNER, "200 elsewhere");
    await(elsewhere, MEMBERS, "client");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&stale"})
  void aRebuiltClusterEndsTheBlockingQueriesOfAClient(String consistency) throws IOException {
    TestAgent first = server("first", "");
    TestAgent client = client("client", joining(first));
    await(client, OWNER, "200 first");
    String target = OWNER + consistency + "&index=1000000&wait=10m";
    try (var waiting = new Socket(InetAddress.getLoopbackAddress(), client.port)) {
      waiting.setSoTimeout(60_000);
      waiting.getOutputStream().write(("GET " + target + " HTTP/1.0\r\n\r\n").getBytes(US_ASCII));
      assertThat(client.get(target.replace("10m", "1s"))).isEqualTo("200 first");
      first.stop();

      start("empty", "server = true bootstrap = true node_name = \"first\"" + portsOf(first));

      assertThat(waiting.getInputStream().read()).isPositive();
    }
  }

  @Test
  void followsServersThatBootstrapAfterItHasJoinedThem() throws IOException {
    TestAgent first = server("first", "");
    TestAgent client = client("client", joining(first));
    await(client, OWNER, "200 first");
    first.stop();
    String expecting = " server = true bootstrap_expect = 2 ";
    TestAgent one = start("one", "node_name = \"one\"" + expecting + portsOf(first));
    await(one, MEMBERS, "client");

    start("two", "node_name = \"two\"" + expecting + joining(first));

    await(client, OWNER, "404");
    await(client, "/v1/health/node/client", "serfHealth");
    Await.until(() -> join(client, first).startsWith("200"));
  }
}
