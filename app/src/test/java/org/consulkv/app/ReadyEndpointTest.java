package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@ProcessTier
class ReadyEndpointTest {
  private static final String READY = "/v1/agent/ready";

  @TempDir Path folder;

  @Test
  void serversAreReadyWhileTheyHaveAMajority() throws IOException {
    try (TestAgent first = server("first", "bootstrap_expect = 2")) {
      assertThat(first.get(READY)).isEqualTo("503 this server is not a member of the Raft group");

      String join = " retry_join = [\"127.0.0.1:" + first.lanPort + "\"]";
      try (TestAgent second = server("second", "bootstrap_expect = 2" + join);
          TestAgent replica = server("replica", "read_replica = true" + join)) {
        Await.until(() -> first.get(READY).equals("200 ready"));
        Await.until(() -> second.get(READY).equals("200 ready"));
        Await.until(() -> replica.get(READY).equals("200 ready"));

        second.stop();

        assertThat(first.get(READY)).startsWith("503 ");
      }
    }
  }

  @Test
  void aClientAgentNamesItsOwnProbe() throws IOException {
    try (TestAgent client = new TestAgent("server = false")) {
      assertThat(client.get(READY)).startsWith("400 ").contains("/v1/status/leader");
    }
  }

  private TestAgent server(String name, String settings) throws IOException {
    return new TestAgent(
        false,
        """
        server = true node_name = "%s" data_dir = "%s" bind_addr = "127.0.0.1"
        acl { enabled = true default_policy = "deny" }
        autopilot { server_stabilization_time = "1s" }
        performance { raft_multiplier = 1 rpc_hold_timeout = "1s" }
        %s
        """
            .formatted(name, folder.resolve(name), settings));
  }
}
