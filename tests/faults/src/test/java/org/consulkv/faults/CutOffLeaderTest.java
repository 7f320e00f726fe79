package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The leader loses its followers, but its client agent still reaches it.
@FaultTier
@LongFaultsOnly
class CutOffLeaderTest {
  @Test
  void theWaitersOfAClientAgentSeeTheChangeOfTheNextLeader(@TempDir Path folder) {
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings)) {
      Node leader = cluster.leader();
      Node agent = cluster.startClientAgent(settings -> settings);
      agent.awaitRegistered();
      Client client = agent.client();
      assertThat(client.put("/v1/kv/a/1", "old").reply().status()).isEqualTo(200);
      String wait = "&wait=5m&index=" + client.get("/v1/kv/a/1").reply().index();
      List<CompletableFuture<Answer>> waiters =
          Stream.of("a/2?consistent", "a/2?stale", "a/?recurse", "a/?keys", "a/?keys&stale")
              .map(query ->
                  CompletableFuture.supplyAsync(
                      () -> client.get("/v1/kv/" + query + wait, TimeLimits.HANG),
                      Thread::startVirtualThread))
              .toList();

      List<Node> followers = cluster.others(leader);
      cluster.network().split(cluster.machines(List.of(leader)), cluster.machines(followers));
      Client majority = followers.getFirst().client();
      Await.until(
          TimeLimits.HANG,
          () -> majority.put("/v1/kv/a/2", "new") instanceof Answer.Reply it && it.status() == 200,
          () -> "the followers accept a write");

      assertThat(waiters)
          .allSatisfy(waiter -> assertThat(waiter.join().reply().body()).contains("a/2"));
      assertThat(client.get("/v1/kv/a/?keys&stale").reply().body()).contains("a/2");
    }
  }
}
