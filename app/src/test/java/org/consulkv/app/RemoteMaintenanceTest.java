package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Maintenance mode through the catalog, for the leader, a server without tokens, a client agent
/// and a node without an agent.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
@SuppressWarnings("NullAway.Init") // by the first method
class RemoteMaintenanceTest {
  private static final String ROOT = SecuredServer.MANAGEMENT;
  private static final String NODE_CHECK = "_node_maintenance";
  private static final String WEB_CHECK = "_service_maintenance:web";

  private SecuredServer secured;
  private TestCluster cluster;
  private TestAgent client;
  private String clientSettings;
  private String web;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    secured =
        new SecuredServer(
            false,
            """
            server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "%s/leader"
            performance { raft_multiplier = 1 }
            """
                .formatted(folder));
    cluster = new TestCluster(folder);
    web = writer("service", "web");
    clientSettings = settings(writer("node", "c1"));
    client = cluster.start("c1", clientSettings);
    Await.until(() -> checks("c1").contains("serfHealth"));
    assertThat(
            client.put(
                "/v1/agent/service/register?token=" + writer("service", "web"),
                "{\"Name\":\"web\"}"))
        .startsWith("200");
    Await.until(() -> secured.agent.get("/v1/catalog/node/c1?token=" + ROOT).contains("web"));
  }

  @AfterAll
  void close() throws IOException {
    cluster.close();
    secured.close();
  }

  private String settings(String agentToken) {
    return """
    retry_join = ["127.0.0.1:%d"]
    acl { enabled = true default_policy = "deny" tokens { agent = "%s" } }
    """
        .formatted(secured.agent.lanPort, agentToken);
  }

  private String writer(String resource, String name) {
    return secured.token("%s \"%s\" { policy = \"write\" }".formatted(resource, name)).secret();
  }

  private String maintain(String token, String target) {
    return secured.agent.put("/v1/catalog/maintenance/" + target + "&token=" + token, "");
  }

  private String checks(String node) {
    return secured.agent.get("/v1/health/node/" + node + "?token=" + ROOT);
  }

  @Test
  void aClientAgentSavesItWithoutTheCallersTokenAndEitherWayEndsIt() throws IOException {
    assertThat(maintain(web, "c1?enable=true&service=web&reason=deploy")).isEqualTo("200 true");
    assertThat(maintain(ROOT, "C1?enable=true&reason=disks")).isEqualTo("200 true");
    assertThat(checks("c1")).contains(WEB_CHECK, "deploy", NODE_CHECK, "disks");
    try (Stream<Path> files = Files.list(cluster.data("c1").resolve("checks"))) {
      assertThat(files.filter(Files::isRegularFile))
          .hasSize(2)
          .allSatisfy(file -> assertThat(file).content().doesNotContain(web, ROOT));
    }

    cluster.stop(client);
    secured.agent.put("/v1/catalog/deregister?token=" + ROOT, "{\"Node\":\"c1\"}");
    client = cluster.start("c1", clientSettings);
    Await.until(() -> checks("c1").contains("deploy") && checks("c1").contains("disks"));

    assertThat(client.put("/v1/agent/maintenance?enable=false&token=" + ROOT, ""))
        .startsWith("200");
    Await.until(() -> !checks("c1").contains(NODE_CHECK));
    assertThat(client.put("/v1/catalog/maintenance/c1?enable=false&service=web&token=" + web, ""))
        .isEqualTo("200 true");
    assertThat(client.agent.local().checks()).isEmpty();
    assertThat(checks("c1")).doesNotContain(WEB_CHECK);
  }

  @Test
  void serversNeedNoToken() throws IOException {
    TestAgent replica = cluster.start("r1", TestCluster.REPLICA + " " + settings(""));
    Await.until(() ->
        checks("r1").contains("serfHealth") && replica.get("/v1/agent/ready").startsWith("200"));
    for (TestAgent server : new TestAgent[] {replica, secured.agent}) {
      String name = server.agent.config().node().name();
      assertThat(maintain(ROOT, name + "?enable=true")).isEqualTo("200 true");
      assertThat(server.agent.local().check(NODE_CHECK)).isPresent();
      assertThat(checks(name)).contains(NODE_CHECK);
      assertThat(maintain(ROOT, name + "?enable=false")).isEqualTo("200 true");
      assertThat(server.agent.local().check(NODE_CHECK)).isEmpty();
      assertThat(checks(name)).doesNotContain(NODE_CHECK);
    }
  }

  /// The catalog says that the agent's instance belongs to the caller's service.
  @Test
  void theAgentRefusesAnInstanceOfAnotherService() {
    var change = new Maintenance.Change("c1", "web", "mine", true, "");
    assertThat(
            secured
                .agent
                .agent
                .server()
                .orElseThrow()
                .capability(Maintenance.Agents.class)
                .send(change))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withMessageContaining("No service registered");
    assertThat(client.agent.local().check(WEB_CHECK)).isEmpty();
  }

  @Test
  void theCommandSwitchesANodeWithoutAnAgent() {
    assertThat(maint(web, "-enable", "-service=web", "-reason=first")).startsWith("Service");
    assertThat(maint(web, "-enable", "-service=web", "-reason=second")).startsWith("Service");
    assertThat(maint(writer("node", "n"), "-enable", "-reason=disks")).startsWith("Node");
    assertThat(maint(ROOT))
        .isEqualTo(
            "Node:\n  Name:   n\n  Reason: disks\n\nService:\n  ID:     web\n  Reason: first\n\n");
    assertThat(maint(web, "-disable", "-service=web")).startsWith("Service");
    assertThat(maint(web, "-disable", "-service=web")).startsWith("Service");
    assertThat(maint(ROOT, "-disable")).startsWith("Node");
    assertThat(maint(ROOT)).isEmpty();
    assertThat(secured.agent.get("/v1/catalog/node/n?token=" + ROOT)).contains("rack");
    assertThat(secured.agent.consul("maint", "-token=" + ROOT, "-node=missing"))
        .startsWith("1 Node \"missing\" does not exist");
    assertThat(secured.agent.consul("maint", "-token=" + ROOT, "-node=", "-enable"))
        .startsWith("1 -node requires");
  }

  private String maint(String token, String... options) {
    return secured.agent.consul(
        Stream.concat(Stream.of("maint", "-node=n", "-token=" + token), Stream.of(options))
            .toArray(String[]::new));
  }

  @Test
  void refusesWrongRequests() {
    assertThat(maintain(web, "c1?enable=true")).startsWith("403");
    assertThat(maintain(writer("node", "c1"), "c1?enable=true&service=web")).startsWith("403");
    assertThat(maintain(writer("service", "db"), "c1?enable=false&service=web")).startsWith("403");
    assertThat(maintain("", "c1?enable=true&service=missing")).startsWith("403");
    assertThat(maintain(web, "c1?enable=true&service=missing")).startsWith("404");
    assertThat(maintain(ROOT, "missing?enable=true")).startsWith("404");
    assertThat(maintain(ROOT, "c1?enable=true&service=")).startsWith("400");
    assertThat(maintain(ROOT, "c1?enable=true&reason=" + "x".repeat(4_097))).startsWith("400");
    assertThat(client.agent.local().checks()).isEmpty();
  }

  @Test
  void answers503ForAnAgentThatIsNoMember() {
    String node =
        "{\"Node\":\"gone\",\"Address\":\"10.0.0.8\",\"NodeMeta\":{\"consul-network-segment\":\"\"}}";
    assertThat(secured.agent.put("/v1/catalog/register?token=" + ROOT, node)).startsWith("200");
    assertThat(maintain(ROOT, "gone?enable=true")).startsWith("503 The agent of node \"gone\"");
    assertThat(checks("gone")).doesNotContain(NODE_CHECK);
  }
}
