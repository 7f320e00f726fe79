package org.consulkv.server.cluster.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftOperationsTest {
  private final VirtualTime time = new VirtualTime();

  /// A leader `a` whose members are changing until the test ends that.
  private final class Group implements LogMembership {
    final List<LogStatus.Peer> peers = new ArrayList<>(List.of(voter("a"), voter("b")));
    final List<String> changes = new ArrayList<>();
    boolean isChanging = true;
    final RaftOperations raft =
        new RaftOperations(
            () ->
                new LogStatus(
                    "a",
                    LogStatus.Role.LEADER,
                    Optional.of("a"),
                    peers,
                    1,
                    1,
                    1,
                    1,
                    1,
                    1,
                    0,
                    0,
                    0,
                    Duration.ZERO),
            () -> true,
            this,
            ClusterContext.none(ServerConfig.of("a", "a", "dc1", "10.0.0.1")).pool(),
            new ServerConditions("a", LogHealth.ALWAYS_HEALTHY, name -> name),
            _ -> {},
            time);

    @Override
    public boolean isChanging() {
      return isChanging;
    }

    @Override
    public CompletableFuture<Void> put(LogStatus.Peer peer) {
      return change("put " + peer.id());
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
      return change("remove " + id);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String id) {
      return change("transfer " + id);
    }

    private CompletableFuture<Void> change(String what) {
      if (isChanging) {
        return CompletableFuture.failedFuture(
            new LogException(LogException.Reason.CHANGING, "another change is in progress"));
      }
      changes.add(what);
      return CompletableFuture.completedFuture(null);
    }
  }

  private static LogStatus.Peer voter(String id) {
    return new LogStatus.Peer(id, id + ":8300", true);
  }

  /// A server is not listed between the two steps of its promotion.
  @Test
  void changesWaitForTheOneInProgressAndSeeItsResult() {
    var group = new Group();
    var changes =
        List.of(
            group.raft.transferLeader("c"),
            group.raft.remove("id", "c"),
            group.raft.removePeer("c"));
    time.advance(Duration.ofSeconds(5));
    assertThat(changes).noneMatch(CompletableFuture::isDone);

    group.peers.add(voter("c"));
    group.isChanging = false;
    time.advance(Duration.ofSeconds(1));

    assertThat(changes).allSatisfy(change -> assertThat(change).isCompleted());
    assertThat(group.changes).containsExactlyInAnyOrder("transfer c", "remove c", "remove c");
  }

  @Test
  void namesTheCauseAfterTheLongestWait() {
    var group = new Group();
    CompletableFuture<Void> removal = group.raft.remove("id", "b");

    time.advance(RaftOperations.MAX_WAIT);

    assertThat(removal.exceptionNow())
        .hasMessage("another change is in progress, nothing was changed; try again later");
  }

  @ParameterizedTest
  @CsvSource({
    "b, FOLLOWER, false, ''",
    "b, FOLLOWER, true, 10.0.0.1:8300",
    "a, LEADER, false, 10.0.0.1:8300"
  })
  void aFollowerNamesTheLeaderAfterTheFirstCommand(
      String id, LogStatus.Role role, boolean hasState, String expected) {
    var peers =
        List.of(
            new LogStatus.Peer("a", "10.0.0.1:8300", true),
            new LogStatus.Peer("b", "10.0.0.2:8300", true));
    var status =
        new LogStatus(id, role, Optional.of("a"), peers, 1, 1, 1, 1, 1, 1, 0, 0, 0, Duration.ZERO);
    var pool = ClusterContext.none(ServerConfig.of("b", "b", "dc1", "10.0.0.2")).pool();

    var raft =
        new RaftOperations(
            () -> status,
            () -> hasState,
            LogMembership.fixed("unused"),
            pool,
            new ServerConditions(id, LogHealth.ALWAYS_HEALTHY, name -> name),
            _ -> {},
            time);

    assertThat(raft.leader()).isEqualTo(expected);
  }
}
