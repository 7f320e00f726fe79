package org.consulkv.interop.migrate;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.process.CommandError;
import org.junit.jupiter.api.Test;

class OldClusterTest {
  private static final String LEADER =
      """
      {"Config": {"Server": true, "NodeName": "old-1"},
       "Stats": {"raft": {"state": "Leader", "term": "2", "last_log_term": "2",
         "commit_index": "9", "applied_index": "9", "fsm_pending": "0",
         "latest_configuration": "Suffrage:Voter ID:a Suffrage:Voter ID:b"}}}
      """;

  @Test
  void stopsWaitingForTheEndOfTheQuorumWhenAFollowerRunsAgain() {
    try (var agent = new FakeAgent().on("GET /v1/agent/self", 200, LEADER)) {
      OldServer leader = OldServer.at(new Client(ClientConfig.of(agent.address())));
      var cluster = new OldCluster(List.of(leader), Duration.ofSeconds(5));
      Runnable restarted =
          () -> {
            throw new CommandError("old-2 runs again");
          };

      assertThatThrownBy(() -> cluster.awaitFinalState(restarted)).hasMessage("old-2 runs again");
    }
  }
}
