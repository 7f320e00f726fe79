package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.state.StateVersion;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `consul operator upgrade` on agents of this release. `RollingUpgradeTest` mixes two releases.
@Timeout(180)
@ProcessTier
class UpgradeTest {
  private static final String ACL =
      """
      acl { enabled = true default_policy = "deny" tokens { initial_management = "root" agent = "root" } }
      """;
  private static final String READER = "6a1253d2-1785-24fd-91c2-f8e78c745511";
  private static final String WRITER = "9b7e2f1f-6f0c-4a11-8e1c-2a0f7d9b4c56";
  private static final int LATEST = StateVersion.latest();

  @TempDir Path folder;

  @Test
  void startsADevelopmentAgentAtTheLatestVersion() throws IOException {
    try (var agent = new TestAgent("")) {
      assertThat(agent.consul("operator", "upgrade", "status"))
          .startsWith("State version: " + LATEST)
          .contains("There is no upgrade to finalize.");
    }
  }

  @Test
  void finalizesAnUpgradeThroughAClientAgentOnlyWithOperatorWrite() throws IOException {
    try (var cluster = new TestCluster(folder)) {
      TestAgent server = cluster.start("s1", ACL + "server = true bootstrap_expect = 1");
      TestAgent client = cluster.start("c1", ACL);
      Await.until(() -> client.get("/v1/health/node/c1?token=root").contains("passing"));
      createToken(server, READER, "read");
      createToken(server, WRITER, "write");
      server.lowerStateVersion();

      assertThat(upgrade(client, "status", "")).contains("403");
      assertThat(upgrade(client, "status", READER))
          .startsWith("State version: 5")
          .containsPattern("s1 +\\S+ +version " + LATEST)
          .contains("run \"consul operator upgrade finalize\"");
      assertThat(client.get("/v1/internal/doctor?token=root")).contains("upgrade-not-finalized");
      assertThat(upgrade(client, "finalize", READER)).contains("403");
      for (TestAgent agent : List.of(server, client)) {
        assertThat(agent.answer("POST", "/v1/operator/upgrade/finalize?dc=typo&token=root", ""))
            .contains("No path to datacenter");
      }

      assertThat(upgrade(client, "finalize", WRITER))
          .startsWith("Finalized the upgrade: raised the state version from 5 to " + LATEST)
          .contains("can no longer be downgraded");
      assertThat(upgrade(client, "finalize", WRITER))
          .startsWith("The upgrade is already finalized");
      assertThat(client.get("/v1/internal/doctor?token=root"))
          .doesNotContain("upgrade-not-finalized", "state version");
    }
  }

  private static String upgrade(TestAgent agent, String command, String token) {
    return agent.consul("operator", "upgrade", command, "-token=" + token);
  }

  private static void createToken(TestAgent server, String secret, String access) {
    String policy = "{\"Name\":\"" + access + "\",\"Rules\":\"operator = \\\"" + access + "\\\"\"}";
    String token = "{\"SecretID\":\"" + secret + "\",\"Policies\":[{\"Name\":\"" + access + "\"}]}";
    assertThat(server.put("/v1/acl/policy?token=root", policy)).startsWith("200");
    assertThat(server.put("/v1/acl/token?token=root", token)).startsWith("200");
  }
}
