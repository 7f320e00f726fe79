package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.consensus.storage.RaftMetadataBackup;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
@IntegrationTier
class RatisReplicationTest {
  private static final Duration FAR_BEYOND_AN_ELECTION = Duration.ofSeconds(5);

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestServers servers;

  @BeforeEach
  void open() throws IOException {
    servers = TestServers.startCluster(directory, "n0", "n1", "n2");
  }

  @AfterEach
  void close() {
    servers.close();
  }

  @Test
  void electsAnotherLeaderAndUpdatesTheFormerOneWhenItReturns() throws IOException {
    RestartableLog first = servers.leader();
    long committed = first.commit("a");
    Await.until(
        () -> servers.all().stream().allMatch(s -> s.stateMachine().commands().contains("a")));

    servers.stop(first);
    RestartableLog second = servers.leader();
    assertThat(second).isNotSameAs(first);
    assertThat(second.commit("b")).isEqualTo(committed + 1);

    servers.restart(first);
    Await.until(() -> first.stateMachine().commands().equals(List.of("a", "b")));
    LogStatus status = first.log().status();
    assertThat(status.peers()).extracting(Peer::id).containsExactlyInAnyOrder("n0", "n1", "n2");
  }

  /// As a full disk leaves them. The terms continue, so no server votes twice in one term.
  @Test
  void serversStartAgainWithoutTheFilesThatHoldTheirVotes() throws IOException {
    servers.leader().commit("a");
    long term = servers.leader().log().status().term();
    List<RestartableLog> all = servers.all();
    all.forEach(servers::stop);
    for (RestartableLog server : all) {
      Files.write(server.current().resolve(RaftMetadataBackup.VOTE_FILE), new byte[0]);
      Files.write(server.current().resolve(RatisPeers.CONFIGURATION_FILE), new byte[0]);
    }
    for (RestartableLog server : all) {
      servers.restart(server);
    }
    assertThat(servers.leader().commit("b")).isEqualTo(2);
    assertThat(servers.leader().log().status().term()).isGreaterThan(term);
  }

  @Test
  void followersWithoutReadersApplyEveryWriteAndPassTheReadBarrier() {
    servers.all().forEach(server -> server.log().setReaders(() -> false));
    RestartableLog leader = servers.leader();
    for (int i = 0; i < 20; i++) {
      String command = "c" + i;
      leader.commit(command);
      RestartableLog follower = servers.follower();
      follower.log().deferredApplied().orTimeout(20, SECONDS).join();
      follower.log().readBarrier().orTimeout(20, SECONDS).join();
      assertThat(follower.stateMachine().commands()).contains(command);
    }
    Await.until(
        () -> servers.all().stream().allMatch(it -> it.stateMachine().commands().size() == 20));
  }

  @Test
  void readsThroughEveryServerSeeAllAcknowledgedWrites() {
    RestartableLog leader = servers.leader();
    for (int i = 0; i < 200; i++) {
      String command = "c" + i;
      leader.commit(command);
      for (RestartableLog server : servers.all()) {
        server.log().readBarrier().orTimeout(20, SECONDS).join();
        assertThat(server.stateMachine().commands()).contains(command);
      }
    }
  }

  @Test
  void everyServerReachesTheIndexOfTheLeader() {
    RestartableLog leader = servers.leader();
    for (int i = 0; i < 100; i++) {
      String command = "c" + i;
      leader.commit(command);
      long index = leader.log().appliedIndex();
      for (RestartableLog server : servers.all()) {
        server.log().reached(index).copy().orTimeout(20, SECONDS).join();
        assertThat(server.stateMachine().commands()).contains(command);
      }
    }
  }

  /// All reads that arrive while the request of the first one is being sent share one more request.
  @Test
  void coalescesConcurrentReads() {
    RestartableLog leader = servers.leader();
    leader.commit("a");
    Await.until(
        () -> servers.all().stream().allMatch(s -> s.stateMachine().commands().contains("a")));
    // Until then, a server asks for barriers by itself.
    Await.until(() -> servers.all().stream().allMatch(s -> s.log().health().startup().hasState()));
    for (RestartableLog server : servers.all()) {
      int confirmationsBefore = leader.traffic().received();
      var barriers = new ArrayList<CompletableFuture<Void>>();
      server
          .traffic()
          .beforeNextRequest(() -> {
            for (int i = 0; i < 5000; i++) {
              barriers.add(server.log().readBarrier());
            }
          });

      barriers.add(server.log().readBarrier());

      barriers.forEach(barrier -> barrier.orTimeout(20, SECONDS).join());
      assertThat(barriers).hasSize(5001);
      assertThat(leader.traffic().received() - confirmationsBefore)
          .as("confirmations for two requests, from one or both followers")
          .isBetween(2, 8); // more than 4 with late messages from before these reads
    }
  }

  @Test
  void failsReadsWithoutAMajority() {
    RestartableLog leader = servers.leader();
    leader.commit("a");
    for (RestartableLog server : servers.all()) {
      if (server != leader) {
        servers.stop(server);
      }
    }
    assertThat(RestartableLog.reasonOf(leader.log().readBarrier())).isEqualTo(Reason.NO_LEADER);
    Await.until(() -> !leader.log().leads());
    assertThat(RestartableLog.reasonOf(leader.log().readBarrier())).isEqualTo(Reason.NO_LEADER);
  }

  /// Failed elections are not a contact.
  @Test
  void reportsTheTimeSinceTheLastContactWithALeader() throws IOException {
    servers.leader().commit("a");
    RestartableLog left = servers.follower();

    Await.until(() -> left.log().lastContact().compareTo(Duration.ofSeconds(20)) < 0);
    for (RestartableLog server : servers.all()) {
      if (server != left) {
        servers.stop(server);
      }
    }
    Await.until(() -> left.log().lastContact().compareTo(FAR_BEYOND_AN_ELECTION) > 0);

    servers.stop(left);
    servers.restart(left);
    assertThat(left.log().lastContact()).isGreaterThan(Duration.ofDays(1));
    assertThat(left.log().status().lastContact()).isGreaterThan(Duration.ofDays(1));
  }

  /// A leader sends periodic heartbeats only while it has no entries to send. So during a series of
  /// writes, the requests without entries are those that announce a commit.
  @Test
  void notifiesFollowersAtOnceOfCommittedEntries() throws IOException {
    RestartableLog leader = servers.leader();
    var withoutEntries = new AtomicInteger();
    RaftObserver counter =
        new RaftObserver() {
          @Override
          public void electionStarted() {}

          @Override
          public void appended(String follower, int entries, long nanos) {}

          @Override
          public void heartbeatProcessed(long nanos) {
            withoutEntries.incrementAndGet();
          }
        };
    for (RestartableLog server : servers.all()) {
      if (server != leader) {
        servers.stop(server);
        servers.restart(server.with(TestLogConfig.withObserver(server.config(), counter)));
        leader.commit("restarted");
        Await.until(() -> server.log().appliedIndex() == leader.log().appliedIndex());
      }
    }
    withoutEntries.set(0);

    for (int i = 0; i < 50; i++) {
      leader.commit("c" + i);
    }

    assertThat(withoutEntries)
        .as("one or two for each commit, unless the next entry announces it first")
        .hasValueGreaterThanOrEqualTo(10);
  }

  @Test
  void serversMayRestartWithOtherAddresses() throws IOException {
    servers.leader().commit("a");
    List<RestartableLog> all = servers.all();
    all.forEach(servers::stop);
    for (RestartableLog server : all) {
      servers.start(server.config().id(), List.of());
    }
    assertThat(servers.leader().commit("b")).isEqualTo(2);
    Await.until(
        () -> servers.all().stream().allMatch(s -> s.stateMachine().commands().size() == 2));
    assertThat(servers.leader().log().status().peers())
        .containsExactlyInAnyOrderElementsOf(servers.peers());
  }
}
