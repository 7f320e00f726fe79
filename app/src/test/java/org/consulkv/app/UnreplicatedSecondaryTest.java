package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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

/// A secondary datacenter before and after its first replication.
@Timeout(180)
@ProcessTier
class UnreplicatedSecondaryTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";
  private static final String PAIR = "?source=web&destination=db";
  private static final String CHECK = "/v1/connect/intentions/check" + PAIR;
  private static final String EXACT = "/v1/connect/intentions/exact" + PAIR;
  private static final String UNKNOWN = "has not replicated";
  private static final String SERVER =
      " server = true bootstrap = true connect { enabled = true } ";
  private static final String SECONDARY =
      SERVER + "node_name = \"s2\" datacenter = \"dc2\" primary_datacenter = \"dc1\" ";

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

  private static String joining(TestAgent primary) {
    return " retry_join_wan = [\"127.0.0.1:%d\"] ".formatted(primary.wanPort);
  }

  @Test
  void refusesEveryReadOfEntriesUntilItHasReplicatedThem() throws IOException {
    TestAgent alone = start("dc2", SERVER + "node_name = \"s2\" datacenter = \"dc2\"");
    Await.until(() -> alone.put(EXACT, "{\"Action\":\"allow\"}").startsWith("200"));
    alone.stop();
    TestAgent secondary = start("dc2", SECONDARY);
    await(secondary, "/v1/catalog/nodes", "s2");

    for (String path :
        List.of(
            CHECK,
            EXACT,
            "/v1/connect/intentions",
            "/v1/connect/intentions/match?by=destination&name=db",
            "/v1/config/service-defaults?stale",
            "/v1/config/service-defaults/db",
            "/v1/health/ingress/db",
            "/v1/catalog/gateway-services/edge")) {
      assertThat(secondary.get(path)).as(path).startsWith("500").contains(UNKNOWN);
    }
    assertThat(secondary.get("/v1/discovery-chain/db")).startsWith("500");
    String connection =
        """
        {"Target": "db", "ClientCertURI": "spiffe://a.consul/ns/default/dc/dc2/svc/web"}
        """;
    assertThat(secondary.answer("POST", "/v1/agent/connect/authorize", connection))
        .contains(UNKNOWN);

    TestAgent primary = start("dc1", SERVER);
    Await.until(() -> primary.put(EXACT, "{\"Action\":\"deny\"}").startsWith("200"));
    assertThat(secondary.put("/v1/agent/join/127.0.0.1:" + primary.wanPort + "?wan=1", ""))
        .startsWith("200");
    await(secondary, CHECK, "false");
  }

  @Test
  void answersWithoutThePrimaryAfterARestartEvenIfThereWasNothingToReplicate() throws IOException {
    TestAgent primary = start("dc1", SERVER);
    TestAgent secondary = start("dc2", SECONDARY + joining(primary));
    await(secondary, CHECK, "true");
    primary.stop();
    secondary.stop();

    await(start("dc2", SECONDARY), "/v1/connect/intentions", "200 []");
  }

  @Test
  void asksThePrimaryForPoliciesAndRolesWithoutAReplicationToken() throws IOException {
    String acl =
        """
        acl {
          enabled = true
          default_policy = "deny"
          tokens { initial_management = "%s" default = "%s" }
        }
        """
            .formatted(ROOT, ROOT);
    TestAgent primary = start("dc1", SERVER + acl);
    Await.until(() -> primary.put("/v1/acl/role", "{\"Name\":\"admins\"}").startsWith("200"));
    TestAgent secondary = start("dc2", SECONDARY + acl + joining(primary));

    await(secondary, "/v1/acl/roles", "200");
    assertThat(secondary.get("/v1/acl/roles")).contains("admins");
    assertThat(secondary.get("/v1/acl/policy/name/global-management")).startsWith("200");
    assertThat(secondary.get(CHECK)).contains(UNKNOWN);
  }
}
