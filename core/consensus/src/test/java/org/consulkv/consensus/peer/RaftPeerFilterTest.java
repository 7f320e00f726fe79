package org.consulkv.consensus.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.TestServers;
import org.consulkv.consensus.storage.LogRecovery;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.LogStatus.Role;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Of three servers, n1 was recovered alone while n0 and n2 were lost. Then these return.
@IntegrationTier
class RaftPeerFilterTest {
  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestServers servers;

  private final AtomicInteger refused = new AtomicInteger();

  /// Accepts servers with the same cluster identity.
  private final class ClusterMember implements RaftPeerFilter {
    private final String name;
    private final boolean votes;

    ClusterMember(String name, boolean votes) {
      this.name = name;
      this.votes = votes;
    }

    @Override
    public boolean mayVote() {
      return votes;
    }

    @Override
    public Bytes identity() {
      return Bytes.utf8(name);
    }

    @Override
    public boolean accepts(Bytes other) {
      return other.equals(identity());
    }

    @Override
    public boolean isMember() {
      return true;
    }

    @Override
    public void refusedBy(String serverId) {
      refused.incrementAndGet();
    }
  }

  @BeforeEach
  void start() throws IOException {
    servers = TestServers.startCluster(directory, "n0", "n1", "n2");
    servers.leader().commit("a");
    Await.until(
        () -> servers.all().stream().allMatch(s -> s.stateMachine().commands().size() == 1));
  }

  @AfterEach
  void close() {
    servers.close();
  }

  /// The lost servers have a later term: the recovered one would otherwise follow their leader.
  @Test
  void keepsLostServersFromReplacingTheEntriesOfTheRecoveredOne() throws IOException {
    RestartableLog survivor = servers.get("n1");
    List<RestartableLog> lost = List.of(servers.get("n0"), servers.get("n2"));
    stopAll();
    for (RestartableLog server : lost) {
      servers.restart(server.with(new ClusterMember("old", true)));
    }
    for (int i = 0; i < 3; i++) {
      TestServers.eventually(() -> servers.leader().log().membership().transferLeadership(""));
    }
    TestServers.eventually(() -> proposeToLeaderOf(lost, "x"));
    LogRecovery.rewrite(survivor.config(), List.of(new Peer("n1", "", true)));
    servers.restart(survivor.with(new ClusterMember("new", true)));
    assertThat(survivor.log().leads()).isTrue();
    assertThat(survivor.commit("b")).isEqualTo(2);

    TestServers.eventually(() -> proposeToLeaderOf(lost, "y"));
    Await.until(() -> refused.get() > 3); // the leader of the lost servers sends to all three
    assertThat(survivor.log().leads()).isTrue();
    assertThat(survivor.stateMachine().commands()).containsExactly("a", "b");
  }

  @Test
  void keepsServersFromVotingBeforeTheyMay() throws IOException {
    List<RestartableLog> all = servers.all();
    stopAll();
    for (RestartableLog server : all.subList(0, 2)) {
      servers.restart(server.with(new ClusterMember("old", false)));
    }
    RestartableLog third = all.getLast();
    servers.restart(third.with(new ClusterMember("old", true)));
    Await.until(() -> third.log().status().role() == Role.CANDIDATE);
    assertThat(servers.all()).noneMatch(server -> server.log().leads());
    servers.stop(all.getFirst());
    servers.restart(all.getFirst().with(new ClusterMember("old", true)));
    assertThat(servers.leader().commit("b")).isEqualTo(2);
  }

  private static CompletableFuture<Long> proposeToLeaderOf(
      List<RestartableLog> some, String command) {
    return some.stream()
        .filter(server -> server.log().leads())
        .findAny()
        .orElse(some.getFirst())
        .propose(command);
  }

  private void stopAll() {
    servers.all().forEach(servers::stop);
  }
}
