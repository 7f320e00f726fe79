package org.consulkv.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.runtime.bootstrap.RecoveryDetector.ClusterIdentityClient;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Three servers of one cluster in virtual time: s3 is recovered, s1 and s2 restart.
class RecoveryDetectorTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final Map<String, SimulatedServer> servers = new TreeMap<>();
  private final Set<String> silent = new TreeSet<>();
  private final Set<String> throwing = new TreeSet<>();

  private final class SimulatedServer implements ClusterIdentityClient {
    final ClusterStateFile file = ClusterStateFile.inMemory("c1");
    final List<String> stopped = new ArrayList<>();
    final RecoveryDetector detector =
        new RecoveryDetector(file, this, time, Runnable::run, stopped::add);

    @Override
    public CompletableFuture<ClusterIdentity> exchange(
        InetSocketAddress server, ClusterIdentity own) {
      var answer = new CompletableFuture<ClusterIdentity>();
      if (throwing.contains(server.getHostString())) {
        throw new IllegalStateException("no thread for a connection");
      }
      SimulatedServer other = servers.get(server.getHostString());
      if (other == null) {
        answer.completeExceptionally(new IllegalStateException("connection refused"));
      } else if (silent.contains(server.getHostString())) {
        time.after(TIMEOUT, () -> answer.completeExceptionally(new TimeoutException()));
      } else {
        time.after(
            Duration.ofMillis(5),
            () -> {
              other.detector.received(own);
              answer.complete(other.file.identity());
            });
      }
      return answer;
    }

    void start(String... others) {
      List<InetSocketAddress> addresses =
          List.of(others).stream()
              .map(name -> InetSocketAddress.createUnresolved(name, 8300))
              .toList();
      detector.start(() -> addresses, List.of());
    }

    boolean accepts(SimulatedServer other) {
      return detector.accepts(other.detector.identity());
    }
  }

  @Test
  void waitsLongerForAReadReplicaBeforeItVotes() {
    List<InetSocketAddress> replica = List.of(InetSocketAddress.createUnresolved("s2", 8300));
    var confirmations = new AtomicInteger();
    silent.add("s2");
    s1.detector.whenConfirmed(confirmations::incrementAndGet);
    s1.detector.start(() -> replica, replica);

    time.advance(TIMEOUT.multipliedBy(2));
    assertThat(s1.detector.mayVote()).isFalse();
    assertThat(confirmations).hasValue(0);
    time.advance(TIMEOUT);
    assertThat(s1.detector.mayVote()).isTrue();
    assertThat(confirmations).hasValue(1);
  }

  private SimulatedServer s1;
  private SimulatedServer s2;
  private SimulatedServer s3;

  @BeforeEach
  void recover() {
    s1 = add("s1");
    s2 = add("s2");
    s3 = add("s3");
    s3.file.recover(List.of(new Peer("s3", "s3:8300", true)));
    s3.file.recovered();
    s3.start();
  }

  private SimulatedServer add(String name) {
    SimulatedServer one = new SimulatedServer();
    servers.put(name, one);
    return one;
  }

  @Test
  void stopsAnOutdatedServerBeforeItVotes() {
    s1.start("s2", "s3");
    assertThat(s1.detector.mayVote()).isFalse();
    time.advance(Duration.ofMillis(20));
    assertThat(s1.detector.mayVote()).isFalse();
    assertThat(s1.detector.isMember()).isFalse();
    assertThat(s1.stopped).singleElement().asString().contains("move the directory", "c1");
    assertThat(s1.file.supersededBy()).contains(s3.file.cluster());
    assertThat(s3.stopped).isEmpty();
  }

  @Test
  void allowsVotesOnceAllServersAnsweredOrTimedOut() {
    silent.add("s3");
    s1.start("s2", "s3", "s4");
    time.advance(TIMEOUT.minusMillis(1));
    assertThat(s1.detector.mayVote()).isFalse();
    time.advance(Duration.ofMillis(1));
    assertThat(s1.detector.mayVote()).isTrue();
  }

  @Test
  void comparesAgainAfterACallThatThrows() {
    throwing.add("s3");
    s1.start("s3");
    assertThat(s1.detector.mayVote()).as("as if s3 were down").isTrue();
    throwing.clear();
    time.advance(RecoveryDetector.PERIOD.plus(TIMEOUT));
    assertThat(s1.stopped).hasSize(1);
  }

  @Test
  void doesNotVoteBeforeItKnowsTheOtherServers() {
    AtomicInteger tries = new AtomicInteger();
    s1.detector.start(
        () -> {
          if (tries.incrementAndGet() < 3) {
            throw new IllegalStateException("the log is not started");
          }
          return List.of(InetSocketAddress.createUnresolved("s3", 8300));
        },
        List.of());
    assertThat(s1.detector.mayVote()).isFalse();
    time.advance(RecoveryDetector.MIN_PAUSE.multipliedBy(3));
    assertThat(s1.detector.mayVote()).isFalse();
    assertThat(s1.stopped).hasSize(1);
  }

  @Test
  void allowsASingleServerToVoteAtOnce() {
    assertThat(s3.detector.mayVote()).isTrue();
  }

  @Test
  void stopsOutdatedServersThatAlreadyVoteOnceTheRecoveredOneIsBack() {
    silent.add("s3");
    s1.start("s2", "s3");
    s2.start("s1", "s3");
    time.advance(TIMEOUT.multipliedBy(20));
    assertThat(s1.detector.mayVote()).isTrue();
    silent.clear();
    time.advance(RecoveryDetector.PERIOD.plus(TIMEOUT));
    assertThat(s1.stopped).hasSize(1);
    assertThat(s2.stopped).hasSize(1);
    assertThat(s3.stopped).isEmpty();
  }

  @Test
  void comparesSoonWhenItsRaftMessagesAreRefused() {
    silent.add("s3");
    s1.start("s3");
    time.advance(TIMEOUT.plusMillis(10));
    silent.clear();
    for (int i = 0; i < 10; i++) { // each retry is refused
      s1.detector.refusedBy("s3");
      time.advance(Duration.ofMillis(50));
    }
    assertThat(s1.stopped).hasSize(1);
  }

  @Test
  void stopsAnOutdatedServerThatANewerOneCalls() {
    s1.start();
    s3.detector.compareSoon();
    SimulatedServer joined = add("s4");
    joined.file.recover(List.of(new Peer("s3", "s3:8300", true)));
    joined.start("s1");
    time.advance(Duration.ofMillis(20));
    assertThat(s1.stopped).hasSize(1);
  }

  @Test
  void keepsRaftMessagesOfDifferentIdentitiesApart() {
    assertThat(s1.accepts(s2)).isTrue();
    assertThat(s1.accepts(s3)).isFalse();
    assertThat(s3.accepts(s1)).isFalse();
  }

  @Test
  void acceptsServersWithoutAnIdentityUnlessTheClusterWasRecovered() {
    assertThat(s1.detector.accepts(Bytes.EMPTY)).isTrue();
    assertThat(s3.detector.accepts(Bytes.EMPTY)).isFalse();
  }

  @Test
  void acceptsAServerWithoutACluster() {
    SimulatedServer fresh = new SimulatedServer();
    ClusterStateFile none = ClusterStateFile.inMemory("");
    var detector = new RecoveryDetector(none, fresh, time, Runnable::run, fresh.stopped::add);
    assertThat(detector.accepts(s3.detector.identity())).isTrue();
    assertThat(none.adopt(s3.file.cluster())).isTrue();
    assertThat(detector.accepts(s1.detector.identity())).isFalse();
    assertThat(s3.detector.accepts(detector.identity())).isTrue();
  }

  @Test
  void leavesServersOfSeparateRecoveriesRunning() {
    s2.file.recover(List.of(new Peer("s2", "s2:8300", true)));
    s2.file.recovered();
    s2.start("s3");
    time.advance(Duration.ofSeconds(30));
    assertThat(s2.stopped).isEmpty();
    assertThat(s3.stopped).isEmpty();
    assertThat(s2.accepts(s3)).isFalse();
  }

  @Test
  void cancelsItsTimersWhenClosed() {
    s1.start("s2");
    s1.detector.close();
    time.advance(Duration.ofMinutes(1));
    s3.detector.close();
    assertThat(time.pending()).isZero();
  }
}
