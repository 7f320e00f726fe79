package org.consulkv.server.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.server.membership.FakeClusterMembers;
import org.consulkv.server.peer.ClusterMember.Status;
import org.consulkv.state.Outcome;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Server a leads, b follows.
class ReplicaComparisonTest {
  private final VirtualTime time = new VirtualTime();
  private final FakeClusterMembers pool = new FakeClusterMembers();
  private final FakeServers servers = new FakeServers("a", "b");
  private final Store leader = new Store();
  private final Store follower = new Store();
  private final ReplicaComparison comparison =
      new ReplicaComparison(
          "a", pool, servers, () -> servers.status().peers(), leader.checksums(), time);

  @BeforeEach
  void lead() {
    pool.put(FakeClusterMembers.server("a", 3));
    pool.put(FakeClusterMembers.server("b", 3));
    comparison.start();
  }

  @Test
  void findsNoDifferenceBetweenServersThatAppliedTheSame() {
    put(leader, "1");
    put(follower, "1");
    compare();
    assertThat(comparison.differing()).isZero();
  }

  @Test
  void findsADifferenceAtTheSameIndex() {
    put(leader, "1");
    put(follower, "other");
    compare();
    assertThat(comparison.differs("b")).isTrue();
    assertThat(comparison.differs("a")).isFalse();
    assertThat(comparison.differing()).isOne();
  }

  @Test
  void comparesServersThatAreNotEquallyFar() {
    put(leader, "first", "1");
    put(follower, "first", "other");
    for (int i = 0; i < 100; i++) {
      put(leader, "" + i);
      put(follower, "" + i);
    }
    for (int i = 0; i < 50; i++) {
      put(leader, "later");
    }
    compare();
    assertThat(comparison.differs("b")).as("the follower is behind").isTrue();
    for (int i = 0; i < 80; i++) {
      put(follower, "later");
    }
    comparison.start();
    compare();
    assertThat(comparison.differs("b")).as("the follower is ahead").isTrue();
  }

  @Test
  void findsNothingAboutAServerThatIsFarBehindOrSilent() {
    put(follower, "other");
    for (int i = 0; i < 10_000; i++) {
      put(leader, "" + i);
    }
    compare();
    assertThat(comparison.differing()).isZero();
    servers.checksums.clear();
    time.advance(ReplicaComparison.PERIOD);
    assertThat(comparison.differing()).isZero();
  }

  @Test
  void forgetsADifferenceOnceItIsMended() {
    put(leader, "1");
    put(follower, "other");
    compare();
    servers.checksums.put("b", leader.checksums().sample());
    time.advance(ReplicaComparison.PERIOD);
    assertThat(comparison.differing()).isZero();
  }

  @Test
  void remembersADifferenceWhileAServerIsDownButNotOnceItIsRemoved() {
    put(leader, "1");
    put(follower, "other");
    compare();
    pool.is("b", Status.FAILED);
    time.advance(ReplicaComparison.PERIOD);
    assertThat(comparison.differing()).isOne();
    servers.peers.remove("b");
    time.advance(ReplicaComparison.PERIOD);
    assertThat(comparison.differing()).isZero();
  }

  @Test
  void endsWithLeadership() {
    comparison.stop();
    assertThat(time.pending()).isZero();
  }

  private void compare() {
    servers.checksums.put("b", follower.checksums().sample());
    time.advance(ReplicaComparison.PERIOD);
  }

  private static void put(Store store, String value) {
    put(store, "key", value);
  }

  private static void put(Store store, String key, String value) {
    KvCommand command = new KvCommand.Set(Key.of(key), Bytes.utf8(value), 0);
    List<Outcome> _ = store.apply(List.of(CommandCodec.encode(command)));
  }
}
