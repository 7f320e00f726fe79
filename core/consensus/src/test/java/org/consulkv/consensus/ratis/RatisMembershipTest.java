package org.consulkv.consensus.ratis;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.TestServers;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.LogStatus.Role;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
@IntegrationTier
class RatisMembershipTest {
  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestServers servers;

  @SuppressWarnings("NullAway.Init") // by the method below
  private RestartableLog first;

  @BeforeEach
  void startFirstServer() throws IOException {
    servers = new TestServers(directory);
    first = servers.start("n0", List.of(new Peer("n0", "", true)));
    first.commit("a");
  }

  @AfterEach
  void close() {
    servers.close();
  }

  @Test
  void growsOneServerToThree() throws IOException {
    RestartableLog second = join("n1");
    RestartableLog third = join("n2");
    Await.until(() -> third.stateMachine().commands().equals(List.of("a")));
    LogStatus status = first.log().status();
    assertThat(status.peers()).containsExactlyInAnyOrderElementsOf(servers.peers());
    assertThat(status.peersIndex()).isBetween(3L, status.lastLogIndex());

    servers.stop(first);
    assertThat(servers.leader()).isIn(second, third);
    assertThat(servers.leader().commit("b")).isEqualTo(2);
  }

  @Test
  void bootstrapsAClusterOnALogWithoutMembers() throws IOException {
    servers.stop(first);
    RestartableLog initial = servers.start("n1", List.of());
    RestartableLog other = servers.start("n2", List.of());

    initial.log().bootstrap(new Peer("n1", "", true));
    TestServers.eventually(() -> initial.log().membership().put(new Peer("n2", "", true)));
    initial.commit("b");
    servers.stop(initial);
    servers.restart(initial);
    servers.leader().commit("c");

    Await.until(() -> other.stateMachine().commands().equals(List.of("b", "c")));
    assertThat(initial.log().status().peers()).extracting(Peer::id).containsOnly("n1", "n2");
  }

  @Test
  void refusesToBootstrapAMemberOfACluster() throws IOException {
    RestartableLog second = join("n1");

    assertThatThrownBy(() -> second.log().bootstrap(new Peer("n1", "", true)))
        .hasMessageContaining("the log is in use");

    assertThat(second.log().status().peers()).hasSize(2);
  }

  @Test
  void startsTheNextChangeOnTheThreadThatCompletesTheLast() throws IOException {
    LogMembership membership = first.log().membership();
    for (String id : List.of("n1", "n2", "n3")) {
      RestartableLog _ = servers.start(id, List.of());
    }
    membership
        .put(new Peer("n1", "", true))
        .thenCompose(_ -> membership.put(new Peer("n2", "", true)))
        .thenCompose(_ -> membership.put(new Peer("n3", "", true)))
        .orTimeout(20, SECONDS)
        .join();
    assertThat(first.log().status().peers()).hasSize(4);
  }

  @Test
  void addsAServerWhoseAcknowledgementOfTheLogWasLost() throws IOException {
    RestartableLog second = servers.start("n1", List.of());
    var lost = new AtomicBoolean();
    var losingReplies =
        new RaftObserver() {
          @Override
          public void electionStarted() {}

          @Override
          public void appended(String follower, int entries, long nanos) {
            if (entries > 0
                && (!lost.getAndSet(true) || second.stateMachine().commands().isEmpty())) {
              throw new IllegalStateException("the test drops this reply");
            }
          }
        };
    RatisLogConfig config = first.config();
    servers.stop(first);
    servers.restart(
        first.with(
            new RatisLogConfig(
                config.id(),
                config.bind(),
                config.directory(),
                config.initialMembers(),
                config.fsync(),
                config.raftMultiplier(),
                true,
                config.snapshots(),
                config.limits(),
                config.tls(),
                config.rpc(),
                losingReplies)));

    servers.leader().log().membership().put(new Peer("n1", "", true)).orTimeout(30, SECONDS).join();

    assertThat(lost).isTrue();
    assertThat(first.log().status().peers()).hasSize(2);
  }

  @Test
  void sendsASnapshotToANewServer() throws IOException {
    List<String> commands = first.commitMany("c", 200);
    first.log().compact().orTimeout(20, SECONDS).join();
    RestartableLog second = join("n1");
    Await.until(() -> second.stateMachine().commands().size() == commands.size() + 1);
    assertThat(second.stateMachine().commands()).startsWith("a").endsWith(commands.getLast());
  }

  @Test
  void removesAServer() throws IOException {
    join("n1");
    RestartableLog third = join("n2");
    first.log().membership().remove("n2").orTimeout(20, SECONDS).join();
    servers.stop(third);
    assertThat(first.log().status().peers()).extracting(Peer::id).containsOnly("n0", "n1");
    assertThat(first.commit("b")).isEqualTo(2);
  }

  @Test
  void theRemainingServerOfTwoReadsWithoutWaiting() throws IOException {
    RestartableLog second = join("n1");
    first.log().membership().remove("n1").orTimeout(20, SECONDS).join();
    servers.stop(second);
    assertThat(first.commit("b")).isEqualTo(2);
    assertThat(first.log().readBarrier()).isCompleted();
  }

  @Test
  void removesTheLeader() throws IOException {
    join("n1");
    join("n2");
    first.log().membership().remove("n0").orTimeout(20, SECONDS).join();
    servers.stop(first);
    RestartableLog next = servers.leader();
    TestServers.eventually(() -> next.propose("b"));
    assertThat(next.log().status().peers()).extracting(Peer::id).containsOnly("n1", "n2");
  }

  /// Ratis closes the removed leader while it holds a lock; the apply thread must not wait for this
  /// lock.
  @Test
  void removesTheLeaderWhileItWrites() throws IOException {
    join("n1");
    join("n2");
    AtomicLong unanswered = new AtomicLong();
    Thread writer = Thread.startVirtualThread(() -> writeUntilInterrupted(unanswered));
    first.log().membership().remove("n0").orTimeout(20, SECONDS).join();
    Await.until(() -> servers.all().stream().anyMatch(s -> s != first && s.log().leads()));
    Await.until(() -> first.log().status().role() != Role.LEADER);
    writer.interrupt();
    Await.until(() -> unanswered.get() == 0);
    assertThat(RestartableLog.reasonOf(first.propose("late"))).isEqualTo(Reason.NO_LEADER);
  }

  private void writeUntilInterrupted(AtomicLong unanswered) {
    while (!Thread.interrupted()) {
      unanswered.incrementAndGet();
      var _ = first.propose("w").whenComplete((_, _) -> unanswered.decrementAndGet());
      while (unanswered.get() > 200 && !Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(100_000);
      }
    }
  }

  @Test
  void replicatesToANonVoter() throws IOException {
    RestartableLog replica = servers.start("r1", List.of(new Peer("r1", "", false)));
    put(new Peer("r1", "", false));
    first.commit("b");
    Await.until(() -> replica.stateMachine().commands().equals(List.of("a", "b")));
    replica.log().readBarrier().orTimeout(20, SECONDS).join();
    assertThat(replica.log().status().role()).isEqualTo(Role.LISTENER);
    assertThat(first.log().readBarrier()).as("a non-voter does not confirm reads").isCompleted();

    replica.reopen();
    first.commit("c");
    Await.until(() -> replica.stateMachine().commands().equals(List.of("a", "b", "c")));
    servers.stop(replica);
    assertThat(first.commit("d")).isEqualTo(4);
  }

  @Test
  void addsAServerAgainWhoseRemovalAnotherLeaderCompleted() throws IOException {
    RestartableLog second = join("n1");
    RestartableLog third = join("n2");
    servers.stop(third);
    servers.stop(second);
    // Only the log of the first server has the removal: it is still the leader, without a majority.
    long before = first.log().status().lastLogIndex();
    var _ = first.log().membership().remove("n2");
    Await.until(() -> first.log().status().lastLogIndex() > before);
    servers.stop(first);

    servers.restart(first);
    servers.restart(second);
    assertThat(servers.leader()).isSameAs(first);
    Await.until(() -> first.log().status().peers().size() == 2);
    servers.restart(third);
    put(new Peer("n2", "", true));
    assertThat(first.log().status().peers()).hasSize(3);
    assertThat(first.commit("b")).isEqualTo(2);
    Await.until(() -> third.stateMachine().commands().equals(List.of("a", "b")));
  }

  @Test
  void demotesAndPromotesAServer() throws IOException {
    join("n1");
    join("n2");
    RestartableLog fourth = join("n3");
    put(new Peer("n3", "", false));
    servers.stop(first);
    RestartableLog next = servers.leader();
    assertThat(next).isNotSameAs(fourth);
    TestServers.eventually(() -> next.propose("b"));
    Await.until(() -> fourth.stateMachine().commands().equals(List.of("a", "b")));
    fourth.reopen();
    assertThat(fourth.log().status().role()).isEqualTo(Role.LISTENER);

    next.log().membership().put(new Peer("n3", "", true)).orTimeout(20, SECONDS).join();
    Await.until(() -> fourth.log().status().role() == Role.FOLLOWER);
    assertThat(next.commit("c")).as("three of four agree").isEqualTo(3);
  }

  @Test
  void electsALeaderAfterTheLastWasLostWhileAServerChangedItsRole() throws IOException {
    RestartableLog second = join("n1");
    RestartableLog third = join("n2");
    servers.stop(third);
    servers.stop(second);
    // Only the log of the first server has the change, so only that server can be elected.
    long before = first.log().status().lastLogIndex();
    var _ = first.log().membership().put(new Peer("n2", "", false));
    Await.until(() -> first.log().status().lastLogIndex() > before);
    servers.stop(first);

    servers.restart(first);
    servers.restart(second);

    assertThat(servers.leader().commit("b")).isEqualTo(2);
  }

  @Test
  void transfersLeadership() throws IOException {
    join("n1");
    RestartableLog third = join("n2");
    first.log().membership().transferLeadership("n2").orTimeout(20, SECONDS).join();
    assertThat(servers.leader()).isSameAs(third);
    third.log().membership().transferLeadership("").orTimeout(20, SECONDS).join();
    Await.until(() -> servers.all().stream().anyMatch(s -> s != third && s.log().leads()));
  }

  @Test
  void refusesInvalidChanges() throws IOException {
    RestartableLog second = join("n1");
    assertThat(RestartableLog.reasonOf(second.log().membership().remove("n0")))
        .isEqualTo(Reason.NO_LEADER);
    assertThat(RestartableLog.reasonOf(first.log().membership().transferLeadership("nobody")))
        .isEqualTo(Reason.REFUSED);
    assertThat(RestartableLog.reasonOf(first.log().membership().put(new Peer("n0", "", false))))
        .isEqualTo(Reason.REFUSED);
    first.log().membership().remove("n1").orTimeout(20, SECONDS).join();
    assertThat(RestartableLog.reasonOf(first.log().membership().remove("n0")))
        .isEqualTo(Reason.REFUSED);
    assertThat(first.log().membership().remove("never.seen")).isCompleted();
  }

  @Test
  void addsAServerToALogWhoseConfigurationHasAddresses() throws IOException {
    int port = FreePort.next();
    Path folder = directory.resolve("old");
    try (RestartableLog old =
        new RestartableLog(folder).with(TestLogConfig.singleServer("old", port, folder)).open()) {
      old.commit("a");
      RestartableLog second = servers.start("n1", List.of());
      old.with(servers.addressBook()).reopen();
      old.log().membership().put(new Peer("n1", "", true)).orTimeout(20, SECONDS).join();
      old.commit("b");
      Await.until(() -> second.stateMachine().commands().equals(List.of("a", "b")));
      second.log().readBarrier().orTimeout(20, SECONDS).join();
    }
  }

  @Test
  void keepsTheMembersAfterAllServersWereRestarted() throws IOException {
    join("n1");
    join("n2");
    first.commit("b");
    List<RestartableLog> all = servers.all();
    all.forEach(servers::stop);
    for (RestartableLog server : all) {
      servers.restart(server);
    }
    assertThat(servers.leader().commit("c")).isEqualTo(3);
    Await.until(() -> servers.all().stream().allMatch(s -> s.log().status().peers().size() == 3));
  }

  @Test
  void namesTheCauseWhileAndAfterAServerFailsToJoin() throws IOException {
    join("n1");
    servers.stop(servers.start("n2", List.of()));
    LogMembership membership = first.log().membership();

    CompletableFuture<Void> joining = membership.put(new Peer("n2", "", true));

    for (var change : List.of(membership.remove("n1"), membership.transferLeadership("n1"))) {
      assertThat(change)
          .failsWithin(20, SECONDS)
          .withThrowableThat()
          .withMessageContaining("another change");
    }
    assertThat(joining)
        .failsWithin(60, SECONDS)
        .withThrowableThat()
        .withMessageContaining("did not catch up");
    assertThat(RestartableLog.reasonOf(joining)).isEqualTo(Reason.REFUSED);
    assertThat(membership.remove("n1")).succeedsWithin(20, SECONDS);
  }

  @Test
  void refusesATransferToAServerThatDoesNotTakeOver() throws IOException {
    join("n1");
    servers.stop(join("n2"));
    first.commit("b");

    assertThat(RestartableLog.reasonOf(first.log().membership().transferLeadership("n2")))
        .isEqualTo(Reason.REFUSED);
  }

  private RestartableLog join(String id) throws IOException {
    RestartableLog joining = servers.start(id, List.of());
    put(new Peer(id, "", true));
    return joining;
  }

  private void put(Peer peer) {
    first.log().membership().put(peer).orTimeout(20, SECONDS).join();
  }
}
