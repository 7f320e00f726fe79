package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.Server;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An operator's changes of the Raft group wait for each other, and for those of autopilot.
@Timeout(180)
@ProcessTier
class ConcurrentRaftChangesTest {
  @Test
  void removesServersAtOnceAsSoonAsTheyAreListed(@TempDir Path folder) throws IOException {
    try (var cluster = new TestCluster(folder)) {
      for (int i = 0; i < 5; i++) {
        cluster.start("s" + i, TestCluster.SERVER);
      }
      Await.until(() ->
          cluster.agents().stream()
              .anyMatch(it -> server(it).leads() && TestCluster.voters(it) == 5));
      List<TestAgent> followers =
          cluster.agents().stream().filter(it -> !server(it).leads()).toList();

      List<CompletableFuture<String>> answers = new ArrayList<>();
      for (TestAgent removed : followers.subList(1, 3)) {
        String path = "/v1/operator/raft/peer?id=" + server(removed).status().id();
        answers.add(
            CompletableFuture.supplyAsync(
                () -> followers.getFirst().answer("DELETE", path, ""), Thread::startVirtualThread));
      }

      assertThat(answers)
          .map(CompletableFuture::join)
          .allSatisfy(it -> assertThat(it).startsWith("200"));
      assertThat(followers.getFirst().answer("POST", "/v1/operator/raft/transfer-leader", ""))
          .startsWith("200");
    }
  }

  private static Server server(TestAgent agent) {
    return agent.agent.server().orElseThrow();
  }
}
