package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.consulkv.environment.Version;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The start of a server by the test harness of a client library.
@Timeout(120)
@ProcessTier
class TestHarnessTest {
  @Test
  void reachesEveryConditionThatAHarnessWaitsFor(@TempDir Path folder) throws IOException {
    String settings =
        """
        data_dir = "%s" bind_addr = "127.0.0.1" server = true bootstrap = true version = "1.21.0"
        performance { raft_multiplier = 1 leave_drain_time = "0s" }
        peering { enabled = true } ports { grpc = 8502 grpc_tls = 8503 } cloud {} experiments = []
        acl { default_policy = "" tokens { initial_management = "" } }
        connect { enabled = true ca_config { cluster_id = "11111111-2222-3333-4444-555555555555" } }
        """
            .formatted(folder);
    try (var agent = new TestAgent(false, settings)) {
      Await.until(() -> agent.get("/v1/status/leader").contains("127.0.0.1:"));
      Await.until(() -> agent.get("/v1/catalog/nodes").contains("\"lan\":\"127.0.0.1\""));
      agent.awaitRegistered();
      Await.until(() -> agent.get("/v1/agent/connect/ca/roots").contains("\"Active\":true"));
      assertThat(agent.get("/v1/agent/version"))
          .startsWith("200")
          .contains("\"HumanVersion\":\"" + Version.NUMBER + "\"");
    }
  }
}
