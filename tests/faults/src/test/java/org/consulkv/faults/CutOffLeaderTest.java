package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.ClientAgent;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The leader loses its followers, but its client agent still reaches it.
@FaultTier
@LongFaultsOnly
class CutOffLeaderTest {
  @ParameterizedTest
  @EnumSource
  void theWaitersOfAClientAgentSeeTheChangeOfTheNextLeader(ClientAgent kind, @TempDir Path folder) {
    try (Cluster cluster = Cluster.start(folder, 3, List.of(kind), settings -> settings)) {
      Node leader = cluster.leader();
      Node agent = cluster.clientAgents().getFirst();
      Client client = agent.client();
      assertThat(client.put("/v1/kv/a/1", "old").reply().status()).isEqualTo(200);
      String wait = "&wait=5m&index=" + client.get("/v1/kv/a/1").reply().index();
      List<CompletableFuture<Answer>> waiters =
          Stream.of("a/2?consistent", "a/2?stale", "a/?recurse", "a/?keys", "a/?keys&stale")
              .map(query ->
                  CompletableFuture.supplyAsync(
                      () -> await(client, "/v1/kv/" + query + wait, kind),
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

  /// Consul's agent may report the error of its server, and then uses the next one.
  private static Answer await(Client client, String query, ClientAgent kind) {
    Answer answer = client.get(query, TimeLimits.HANG);
    return kind == ClientAgent.CONSUL && answer.reply().status() == 500
        ? client.get(query, TimeLimits.HANG)
        : answer;
  }
}
