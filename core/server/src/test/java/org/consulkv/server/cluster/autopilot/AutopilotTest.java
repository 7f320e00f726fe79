package org.consulkv.server.cluster.autopilot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ServerCondition;
import org.consulkv.server.cluster.autopilot.ClusterHealth.ServerHealth;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.state.Checksum;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.ScriptedHealth;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class AutopilotTest {
  private static final Duration STABLE = Duration.ofSeconds(13);
  private static final ServerCondition DEGRADED =
      new ServerCondition(ServerCondition.Cause.HUNG_DISK, "for 2s");

  private final VirtualTime time = new VirtualTime();
  private final FakeClusterMembers pool = new FakeClusterMembers();
  private final ScriptedHealth conditions = new ScriptedHealth();
  private final Store store = new Store();
  private FakeServers servers = new FakeServers("a");
  private AutopilotConfig rules = AutopilotConfig.DEFAULT;
  private final AtomicReference<Map<String, Long>> capacities = new AtomicReference<>(Map.of());
  private int stateVersion = StateVersion.latest();
  private Autopilot pilot = pilot();

  @Test
  void addsTheExpectedServersAtOnce() {
    lead(3, "a", "b", "c");
    time.advance(Duration.ZERO);
    assertThat(servers.changes).containsExactly("+b", "+c");
    assertThat(servers.adopted).containsExactly("b", "c");
  }

  @Test
  void addsALaterServerWhenItIsStable() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    pool.put(FakeClusterMembers.server("d", 3));
    time.advance(Duration.ofSeconds(8));
    assertThat(servers.changes).isEmpty();
    time.advance(Duration.ofSeconds(5));
    assertThat(servers.changes).containsExactly("+d");
  }

  @Test
  void restartsTheStabilizationTimeWhenAServerStopsAnswering() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    pool.put(FakeClusterMembers.server("d", 3));
    time.advance(Duration.ofSeconds(8));
    servers.silent.add("d");
    time.advance(Duration.ofSeconds(2));
    servers.silent.clear();
    time.advance(Duration.ofSeconds(8));
    assertThat(servers.changes).isEmpty();
    time.advance(Duration.ofSeconds(5));
    assertThat(servers.changes).containsExactly("+d");
  }

  @Test
  void addsAReadReplicaWithoutAVote() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    pool.put(FakeClusterMembers.server("r", 0, false));
    time.advance(STABLE);
    assertThat(servers.changes).containsExactly("~r");
  }

  @Test
  void keepsAFailedReadReplicaUntilAnotherOneIsAlive() {
    servers = new FakeServers("a", "b", "c");
    servers.peers.put("r", new Peer("r", "r:8300", false));
    pool.put(FakeClusterMembers.server("r", 0, false));
    lead(3, "a", "b", "c");
    fails("r");
    time.advance(Duration.ofMinutes(1));
    assertThat(servers.changes).isEmpty();
    assertThat(pilot.health().failureTolerance()).isOne();

    pool.put(FakeClusterMembers.server("s", 0, false));
    time.advance(STABLE);
    assertThat(servers.changes).containsExactly("~s", "-r");
  }

  @Test
  void demotesAVoterThatReturnsAsAReadReplica() {
    servers = new FakeServers("a", "b", "c");
    pool.put(FakeClusterMembers.server("c", 0, false));
    lead(3, "a", "b");
    time.advance(STABLE);
    assertThat(servers.changes).containsExactly("~c");
    time.advance(Duration.ofMinutes(1));
    assertThat(servers.changes).hasSize(1);
  }

  @Test
  void promotesAReadReplicaThatReturnsAsAVoter() {
    servers = new FakeServers("a", "b", "c");
    servers.peers.put("d", new Peer("d", "d:8300", false));
    lead(3, "a", "b", "c", "d");
    time.advance(STABLE);
    assertThat(servers.changes).containsExactly("+d");
  }

  @Test
  void demotesNoVoterThatTheMajorityNeeds() {
    servers = new FakeServers("a", "b", "c");
    pool.put(FakeClusterMembers.server("c", 0, false));
    lead(3, "a", "b");
    fails("b");
    time.advance(Duration.ofMinutes(1));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void transfersLeadershipBeforeItDemotesTheLeader() {
    servers = new FakeServers("a", "b", "c");
    pool.put(FakeClusterMembers.server("a", 0, false));
    lead(3, "b", "c");
    assertThat(servers.changes).startsWith("^b").doesNotContain("~a");
  }

  @Test
  void neverDemotesTheLastVoter() {
    pool.put(FakeClusterMembers.server("a", 0, false));
    pool.put(FakeClusterMembers.server("r", 0, false));
    servers.peers.put("r", new Peer("r", "r:8300", false));
    lead(3);
    time.advance(Duration.ofMinutes(1));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void neverAddsAServerOfAnotherCluster() {
    servers.clusters.put("b", "theirs");
    lead(3, "a", "b");
    time.advance(Duration.ofMinutes(5));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void addsNoServerThatCannotReadTheState() {
    stateVersion = StateVersion.latest() + 1;
    lead(3, "a", "b");
    time.advance(Duration.ofMinutes(5));
    assertThat(servers.changes).isEmpty();

    stateVersion = StateVersion.latest();
    time.advance(STABLE);
    assertThat(servers.changes).containsExactly("+b");
  }

  @Test
  void retriesAddingAServer() {
    servers.refusesChanges = true;
    lead(3, "a", "b");
    assertThat(servers.changes).isEmpty();
    servers.refusesChanges = false;
    time.advance(Duration.ofSeconds(3));
    assertThat(servers.changes).containsExactly("+b");
  }

  @Test
  void keepsAFailedServerUntilItIsReplaced() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    fails("c");
    time.advance(Duration.ofHours(1));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void removesAFailedServerThatWasReplaced() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    fails("c");
    pool.put(FakeClusterMembers.server("d", 3));
    time.advance(STABLE);
    time.advance(Duration.ofSeconds(3));
    assertThat(servers.changes).containsExactly("+d", "-c");
  }

  @Test
  void removesAReplacedServerThatIsNotInThePool() {
    servers = new FakeServers("a", "b", "c", "d");
    lead(3, "a", "b", "d");
    time.advance(Duration.ofSeconds(8));
    assertThat(servers.changes).isEmpty();

    time.advance(STABLE);

    assertThat(servers.changes).containsExactly("-c");
    assertThat(pilot.health().healthy()).isTrue();
  }

  @Test
  void isUnhealthyWhileAVoterIsNotInThePool() {
    servers = new FakeServers("a", "b", "c", "d", "e");
    lead(5, "a", "b", "c");
    time.advance(Duration.ofHours(1));
    assertThat(servers.changes).isEmpty();
    assertThat(pilot.health().healthy()).isFalse();
    assertThat(pilot.health().failureTolerance()).isZero();

    pool.put(FakeClusterMembers.server("d", 5));
    pool.put(FakeClusterMembers.server("e", 5));

    assertThat(pilot.health().failureTolerance()).isEqualTo(2);
  }

  @Test
  void keepsAReplacedServerIfCleanupIsDisabled() {
    rules = with(false, 0);
    servers = new FakeServers("a", "b", "c", "d");
    lead(3, "a", "b", "c", "d");
    fails("c");
    time.advance(Duration.ofHours(1));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void keepsTheMinimumQuorum() {
    rules = with(true, 4);
    servers = new FakeServers("a", "b", "c", "d");
    lead(3, "a", "b", "c", "d");
    fails("c");
    time.advance(Duration.ofHours(1));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void removesAServerThatLeft() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    pool.is("c", Status.LEFT);
    time.advance(Duration.ofSeconds(3));
    assertThat(servers.changes).containsExactly("-c");
  }

  /// The pool lists it under its old name, too, until that is forgotten.
  @Test
  void keepsAServerThatReturnsWithAnotherName() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    ClusterMember old = FakeClusterMembers.server("c", 3);
    pool.put(
        new ClusterMember(
            "c-new", old.id(), old.address(), null, null, Status.ALIVE, old.server()));
    pool.forget("c");
    pool.put(old.with(Status.LEFT));
    time.advance(Duration.ofMinutes(1));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void keepsAServerThatLeftIfNoMajorityWouldRemain() {
    servers = new FakeServers("a", "b", "c", "d");
    lead(4, "a", "b", "c", "d");
    fails("b");
    fails("d");
    pool.is("c", Status.LEFT);
    time.advance(Duration.ofMinutes(1));
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void isHealthyWhenAllServersKeepUp() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    ClusterHealth health = pilot.health();
    assertThat(health.healthy()).isTrue();
    assertThat(health.failureTolerance()).isEqualTo(1);
    assertThat(health.servers()).extracting(ServerHealth::name).containsExactly("a", "b", "c");
  }

  @Test
  void isUnhealthyWhenAServerLags() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    servers.lag = 251;
    time.advance(Duration.ofSeconds(2));
    assertThat(pilot.health().healthy()).isFalse();
    servers.lag = 250;
    time.advance(Duration.ofSeconds(2));
    assertThat(pilot.health().healthy()).isTrue();
  }

  @Test
  void isUnhealthyWhenAServerHasNoContactWithTheLeader() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    servers.lastContact = Duration.ofMillis(201);
    time.advance(Duration.ofSeconds(2));
    assertThat(pilot.health().healthy()).isFalse();
  }

  @Test
  void reportsWhenTheHealthOfEachServerChanged() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    var start = time.now();
    time.advance(Duration.ofSeconds(60));
    servers.silent.add("b");
    time.advance(Duration.ofSeconds(60));
    assertThat(pilot.health().servers().get(0).stableSince()).isEqualTo(start);
    assertThat(pilot.health().servers().get(1).stableSince())
        .isBetween(start.plusSeconds(60), start.plusSeconds(63));
    assertThat(pilot.health().failureTolerance()).isZero();
  }

  private void lead(int expect, String... names) {
    for (String name : names) {
      pool.put(FakeClusterMembers.server(name, expect));
    }
    pilot = pilot();
    pilot.start();
  }

  @Test
  void isUnhealthyWhenTheDataOfAServerDiffers() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");
    List<Outcome> _ = store.apply(List.of());
    Checksum own = store.checksums().sample().getFirst();
    servers.checksums.put("b", List.of(own));
    servers.checksums.put("c", List.of(new Checksum(own.index(), own.value() + 1)));
    time.advance(ReplicaComparison.PERIOD.plus(Autopilot.PERIOD));
    assertThat(pilot.health().healthy()).isFalse();
    assertThat(pilot.health().servers())
        .extracting(ServerHealth::healthy)
        .containsExactly(true, true, false);
    assertThat(servers.changes).isEmpty();
  }

  @Test
  void reportsTheCapacityOfTheOtherVoters() {
    servers.storeCapacities.put("b", 500L);
    servers.storeCapacities.put("c", 400L);
    lead(3, "a", "b", "c");
    time.advance(Duration.ofSeconds(30));

    assertThat(capacities.get()).isEqualTo(Map.of("b", 500L, "c", 400L));

    fails("c");
    time.advance(Duration.ofSeconds(3));

    assertThat(capacities.get()).isEqualTo(Map.of("b", 500L));

    pilot.stop();

    assertThat(capacities.get()).as("after the end of leadership").isEmpty();
  }

  @Test
  void aDegradedLeaderIsUnhealthyAtOnceAndLowersTheFailureTolerance() {
    servers = new FakeServers("a", "b", "c");
    lead(3, "a", "b", "c");

    conditions.set(DEGRADED);
    assertThat(pilot.health().servers())
        .extracting(ServerHealth::healthy)
        .containsExactly(false, true, true);
    assertThat(pilot.health().failureTolerance()).isZero();
    assertThat(AutopilotJson.HEALTH.bytes(pilot.health()))
        .asString(UTF_8)
        .containsOnlyOnce("Condition")
        .contains("\"Cause\":\"hung-disk\"");

    conditions.set(ServerCondition.HEALTHY);
    assertThat(pilot.health().healthy()).isTrue();
  }

  @Test
  void promotesADegradedServerOnlyAfterItWasHealthyForTheStabilizationTime() {
    servers = new FakeServers("a", "b", "c");
    servers.peers.put("d", new Peer("d", "d:8300", false));
    conditions.setPeer("d", DEGRADED);
    lead(3, "a", "b", "c", "d");
    time.advance(Duration.ofMinutes(1));

    conditions.setPeer("d", ServerCondition.HEALTHY);
    time.advance(Duration.ofSeconds(8));
    assertThat(servers.changes).isEmpty();
    time.advance(STABLE);
    assertThat(servers.changes).containsExactly("+d");
  }

  @Test
  void transfersLeadershipToNoDegradedServer() {
    servers = new FakeServers("a", "b", "c", "d");
    pool.put(FakeClusterMembers.server("a", 0, false));
    conditions.setPeer("b", DEGRADED);
    lead(3, "b", "c", "d");

    assertThat(servers.changes).startsWith("^c");
  }

  @Test
  void aDegradedServerReplacesNoFailedOne() {
    servers = new FakeServers("a", "b", "c", "d");
    conditions.setPeer("d", DEGRADED);
    lead(3, "a", "b", "c", "d");
    fails("c");
    time.advance(Duration.ofMinutes(1));

    assertThat(servers.changes).isEmpty();
  }

  @Test
  void keepsAServerThatLeftIfTheMajorityWouldNeedADegradedOne() {
    servers = new FakeServers("a", "b", "c");
    conditions.setPeer("b", DEGRADED);
    lead(3, "a", "b", "c");
    pool.is("c", Status.LEFT);
    time.advance(Duration.ofMinutes(1));

    assertThat(servers.changes).isEmpty();
  }

  private Autopilot pilot() {
    var replicas =
        new ReplicaComparison(
            "a", pool, servers, servers::status, LogHealth.ALWAYS_HEALTHY, store.checksums(), time);
    replicas.start();
    return new Autopilot(
        pool,
        servers,
        servers,
        servers::status,
        () -> rules,
        new Autopilot.Identity("a", () -> "ours", Duration.ofMillis(50), () -> stateVersion),
        replicas,
        new ServerConditions("a", conditions, id -> id),
        capacities::set,
        time,
        time);
  }

  private void fails(String name) {
    servers.silent.add(name);
    pool.is(name, Status.FAILED);
  }

  private static AutopilotConfig with(boolean cleanup, long minQuorum) {
    AutopilotConfig normal = AutopilotConfig.DEFAULT;
    return new AutopilotConfig(
        cleanup,
        normal.lastContactThreshold(),
        normal.maxTrailingLogs(),
        minQuorum,
        normal.serverStabilizationTime(),
        "",
        false,
        "",
        0,
        0);
  }
}
