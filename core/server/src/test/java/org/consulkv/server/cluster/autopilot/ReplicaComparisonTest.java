package org.consulkv.server.cluster.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ServerCondition;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.state.Outcome;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Server a leads, b follows.
class ReplicaComparisonTest {
  private final VirtualTime time = new VirtualTime();
  private final FakeClusterMembers pool = new FakeClusterMembers();
  private final FakeServers servers = new FakeServers("a", "b");
  private final Store leader = new Store();
  private final Store follower = new Store();
  private final Health health = new Health();
  private final ReplicaComparison comparison =
      new ReplicaComparison("a", pool, servers, servers::status, health, leader.checksums(), time);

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
  void forgetsADifferenceOnceItIsRepaired() {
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
  void leavesNoTimerWhenStopped() {
    comparison.stop();
    assertThat(time.pending()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"LEADER", "FOLLOWER", "LISTENER"})
  void reportsItselfSoonAndOnceIfAMajorityHasAnotherState(LogStatus.Role role) {
    servers.role = role;
    servers.peers.put("a", new Peer("a", "a:8300", role != LogStatus.Role.LISTENER));
    outvote();
    time.advance(ReplicaComparison.SHORT_PERIOD);
    assertThat(health.reports).singleElement().asString().contains("at index 2");
    compare();
    assertThat(health.reports).hasSize(1);
  }

  @Test
  void findsTheMajorityAmongServersAtDifferentIndexes() {
    put(leader, "first", "wrong");
    put(follower, "first", "right");
    for (int i = 0; i < 1000; i++) {
      put(follower, "" + i);
      if (i < 950) {
        put(leader, "" + i);
      }
      if (i == 956) {
        answer("c", true, follower);
      }
    }
    answer("b", true, follower);
    time.advance(ReplicaComparison.SHORT_PERIOD);
    assertThat(health.reports).hasSize(1);
  }

  @Test
  void reportsNothingIfTheOthersDisagree() {
    outvote();
    Store third = new Store();
    put(third, "third");
    answer("c", true, third);
    compare();
    assertThat(health.reports).isEmpty();
    assertThat(comparison.differing()).isEqualTo(2);
  }

  @Test
  void countsNoReadReplicasForTheMajority() {
    outvote();
    answer("c", false, follower);
    compare();
    assertThat(health.reports).isEmpty();
  }

  @Test
  void needsAMajorityOfAllVotersIncludingSilentOnes() {
    outvote();
    servers.peers.put("d", new Peer("d", "d:8300", true));
    compare();
    assertThat(health.reports).isEmpty();
  }

  @Test
  void waitsUntilAllServersRunTheSameRelease() {
    outvote();
    answer("d", false, follower);
    servers.otherRelease.add("d");
    compare();
    pool.is("d", Status.FAILED);
    compare();
    assertThat(health.reports).isEmpty();
    servers.otherRelease.clear();
    pool.is("d", Status.ALIVE);
    compare();
    assertThat(health.reports).hasSize(1);
  }

  @Test
  void neitherReportsNorAnswersWithoutAValidState() {
    outvote();
    assertThat(comparison.sample()).isNotEmpty();
    health.condition = new ServerCondition(ServerCondition.Cause.FETCHING_STATE, "");
    compare();
    assertThat(health.reports).isEmpty();
    assertThat(comparison.sample()).isEmpty();
  }

  @Test
  void discardsAComparisonDuringWhichTheStateWasReplaced() throws IOException {
    outvote();
    answer("d", false, follower);
    var late = new CompletableFuture<Void>();
    servers.delays.put("d", late);
    compare();
    repair();
    late.complete(null);
    compare();
    assertThat(health.reports).isEmpty();
  }

  @Test
  void reportsOnlyANewDivergenceAfterARepairAtTheSameIndex() throws IOException {
    outvote();
    compare();
    repair();
    compare();
    assertThat(health.reports).hasSize(1);
    outvote();
    compare();
    assertThat(health.reports).hasSize(2);
  }

  @Test
  void repeatsAReportThatTheLogHasIgnored() {
    health.accepts = false;
    outvote();
    compare();
    health.accepts = true;
    compare();
    assertThat(health.condition.hasValidState()).isFalse();
  }

  private void outvote() {
    put(leader, "wrong");
    put(follower, "right");
    answer("b", true, follower);
    answer("c", true, follower);
  }

  private void answer(String id, boolean voter, Store store) {
    pool.put(FakeClusterMembers.server(id, 3, voter));
    servers.peers.put(id, new Peer(id, id + ":8300", voter));
    servers.checksums.put(id, store.checksums().alignedSample());
  }

  private void repair() throws IOException {
    var image = new ByteArrayOutputStream();
    follower.capture().writeTo(image);
    leader.restore(new ByteArrayInputStream(image.toByteArray()));
    health.condition = ServerCondition.HEALTHY;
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

  private static final class Health implements LogHealth {
    final List<String> reports = new ArrayList<>();
    ServerCondition condition = ServerCondition.HEALTHY;
    boolean accepts = true;

    @Override
    public ServerCondition condition() {
      return condition;
    }

    @Override
    public Map<String, ServerCondition> peers() {
      return Map.of();
    }

    @Override
    public void onChange(Consumer<ServerCondition> listener) {}

    @Override
    public void diverged(String detail) {
      reports.add(detail);
      if (accepts) {
        condition = new ServerCondition(ServerCondition.Cause.DIVERGED_STATE, detail);
      }
    }
  }
}
