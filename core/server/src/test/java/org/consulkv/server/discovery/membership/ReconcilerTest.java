package org.consulkv.server.discovery.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.removal.BrakeSettings;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

class ReconcilerTest {
  private static final String ID = "11111111-2222-3333-4444-555555555555";
  private static final String OTHER_ID = "99999999-2222-3333-4444-555555555555";

  private final FakeClusterMembers pool = new FakeClusterMembers();
  private final TestServer leader = new TestServer(pool);

  ReconcilerTest() {
    pool.put(
        FakeClusterMembers.client("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "127.0.0.1"));
  }

  @Test
  void registersAMemberThatJoined() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    assertThat(node("web1").address()).isEqualTo("10.0.0.7");
    assertThat(health("web1")).isEqualTo("passing");
  }

  @Test
  void visitsEachMemberAFewTimesWhileHundredsJoin() {
    int count = 600;
    for (int i = 0; i < count; i++) {
      pool.put(FakeClusterMembers.client("web" + i, new UUID(1, i).toString(), "10.0.0.7"));
      leader.time.advance(Duration.ofMillis(1));
    }
    leader.time.advance(Duration.ofMillis(200));

    assertThat(health("web" + (count - 1))).isEqualTo("passing");
    assertThat(pool.listed).isLessThan(30L * count);
  }

  @Test
  void registersTheServiceConsulForAServer() {
    pool.put(FakeClusterMembers.server("srv2", 3));
    Service consul =
        CatalogQueries.serviceNodes(leader.store.snapshot(), WatchSet.NONE, "consul")
            .value()
            .stream()
            .map(CatalogQueries.Instance::service)
            .filter(service -> service.node().equals("srv2"))
            .findFirst()
            .orElseThrow();
    assertThat(consul.port()).isEqualTo(8300);
    assertThat(consul.meta()).containsEntry("version", "1.10.12");
  }

  @Test
  void keepsAFailedMemberWithCriticalHealthAndInvalidatesItsSessions() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    var session =
        leader
            .server
            .capability(Sessions.class)
            .create(NewSession.of("web1"), Caller.SYSTEM, leader.server.writes())
            .join();
    leader.lock("lock", session.id().toString());
    pool.is("web1", Status.FAILED);
    assertThat(health("web1")).isEqualTo("critical");
    assertThat(leader.get("lock").orElseThrow().session()).isEmpty();
    pool.is("web1", Status.ALIVE);
    assertThat(health("web1")).isEqualTo("passing");
  }

  @Test
  void removesAMemberThatLeftOrWasReaped() {
    for (Status end : List.of(Status.LEFT, Status.REAPED, Status.EXPIRED)) {
      pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
      pool.is("web1", end);
      assertThat(found("web1")).isEmpty();
    }
  }

  @Test
  void keepsWhatTheNodeRegisteredWhenItsAddressChanges() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    Node own =
        new Node(
            ID,
            "web1",
            "10.0.0.7",
            "dc1",
            Map.of("lan", "x"),
            Map.of("m", "1"),
            Locality.NONE,
            0,
            0);
    leader
        .server
        .writes()
        .propose(new CatalogCommand.Register(own, false, Optional.empty(), List.of()))
        .join();
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.8"));
    assertThat(node("web1").address()).isEqualTo("10.0.0.8");
    assertThat(node("web1").meta()).containsEntry("m", "1");
  }

  @Test
  void keepsWhatANewNodeRegisteredDuringTheRound() {
    var before = leader.store.snapshot();
    Node own =
        new Node(
            ID,
            "web1",
            "10.0.0.7",
            "dc1",
            Map.of("lan", "x"),
            Map.of("m", "1"),
            Locality.NONE,
            0,
            0);
    leader
        .server
        .writes()
        .propose(new CatalogCommand.Register(own, false, Optional.empty(), List.of()))
        .join();
    MemberRegistration.alive(before, FakeClusterMembers.client("web1", ID, "10.0.0.7"), "dc1", true)
        .forEach(change -> leader.server.writes().propose(change).join());
    assertThat(node("web1").meta()).containsEntry("m", "1");
    assertThat(health("web1")).isEqualTo("passing");
  }

  @Test
  void assignsANameToTheMemberThatHasIt() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    pool.put(FakeClusterMembers.client("web1", OTHER_ID, "10.0.0.9"));
    assertThat(node("web1").id()).isEqualTo(OTHER_ID);
    assertThat(health("web1")).isEqualTo("passing");
  }

  @Test
  void renamesTheNodeOfARenamedMember() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    pool.forget("web1");
    pool.put(FakeClusterMembers.client("web2", ID, "10.0.0.7"));
    assertThat(found("web1")).isEmpty();
    assertThat(node("web2").id()).isEqualTo(ID);
  }

  @Test
  void writesNothingIfTheCatalogIsUpToDate() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    long index = leader.store.snapshot().index();
    leader.log.lead(false);
    leader.log.lead(true);
    leader.time.advance(Duration.ofMinutes(10));
    assertThat(leader.store.snapshot().index())
        .as("only the election is recorded")
        .isEqualTo(index + 1);
  }

  @Test
  @IntegrationTier
  void givesANodeThatIsMissingFromThePoolTimeToAppear() {
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    pool.forget("web1");
    leader.time.advance(Duration.ofSeconds(50));
    assertThat(health("web1")).isEqualTo("passing");
    leader.time.advance(Duration.ofSeconds(130));
    assertThat(health("web1")).isEqualTo("critical");
    leader.time.advance(Duration.ofHours(73));
    assertThat(found("web1")).isEmpty();
  }

  @Test
  void removesAMissingNodeAfterTheReconnectTimeoutDespiteLeaderChanges() {
    pool.reconnectTimeout = Duration.ofHours(8);
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    leader.log.lead(false);
    pool.forget("web1");

    leader.time.advance(Duration.ofHours(7));
    leader.log.lead(true);
    assertThat(health("web1")).isEqualTo("critical");
    leader.time.advance(Duration.ofMinutes(65));

    assertThat(found("web1")).isEmpty();
  }

  @Test
  void removesAMissingNodeAfterItsOwnReconnectTimeout() {
    pool.put(
        new ClusterMember(
            "web1",
            ID,
            "10.0.0.7",
            null,
            null,
            Status.ALIVE,
            Optional.empty(),
            Duration.ofMinutes(15)));
    pool.forget("web1");

    leader.time.advance(Duration.ofMinutes(14));
    assertThat(health("web1")).isEqualTo("critical");
    leader.time.advance(Duration.ofMinutes(2));

    assertThat(found("web1")).isEmpty();
  }

  @Test
  void reportsAMissingServerThatWasForcedToLeave() {
    var members = new AbsentMembers(pool, leader.store::snapshot, leader.time, leader.time);
    members.start();
    pool.put(FakeClusterMembers.server("srv2", 3));
    pool.forget("srv2");

    pool.unknownLeft.accept("srv2");
    leader.time.advance(Duration.ofSeconds(1));

    assertThat(members.members())
        .anyMatch(member ->
            member.id().equals("srv2")
                && member.status() == Status.REAPED
                && member.server().isPresent());
  }

  @Test
  @IntegrationTier
  void ignoresNodesWithoutAnAgent() {
    Node external = new Node("", "external", "192.0.2.1", "dc1", null, null, Locality.NONE, 0, 0);
    leader
        .server
        .writes()
        .propose(new CatalogCommand.Register(external, false, Optional.empty(), List.of()))
        .join();
    leader.time.advance(Duration.ofHours(100));
    assertThat(found("external")).isPresent();
  }

  @Test
  void retriesWhenTheLogAcceptsCommandsAgain() {
    leader.log.failWith(Reason.STORAGE);
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    assertThat(found("web1")).isEmpty();
    leader.log.failWith(null);
    leader.time.advance(Duration.ofSeconds(2));
    assertThat(found("web1")).isPresent();
  }

  @Test
  void stopsWhenAnotherServerLeads() {
    leader.log.lead(false);
    pool.put(FakeClusterMembers.client("web1", ID, "10.0.0.7"));
    leader.time.advance(Duration.ofMinutes(5));
    assertThat(found("web1")).isEmpty();
  }

  private void join(int agents) {
    pool.put(leader.server.config().asMember());
    for (int i = 0; i < agents; i++) {
      pool.put(FakeClusterMembers.client("web" + i, new UUID(1, i).toString(), "10.0.0.7"));
    }
  }

  private void expire(int agents) {
    for (Status status : List.of(Status.FAILED, Status.EXPIRED)) {
      for (int i = 0; i < agents; i++) {
        pool.is("web" + i, status);
      }
    }
  }

  @Test
  void aNewLeaderLetsMembersReturnThatExpiredDuringTheOutage() {
    join(4);
    leader.log.lead(false);
    expire(2);
    pool.is("web2", Status.REAPED);
    leader.log.lead(true);
    assertThat(found("web2")).isEmpty();

    leader.time.advance(Duration.ofSeconds(59));
    assertThat(health("web0")).isEqualTo("critical");
    long created = node("web0").createIndex();
    pool.is("web0", Status.ALIVE);
    leader.time.advance(Duration.ofSeconds(70));
    assertThat(node("web0").createIndex()).isEqualTo(created);
    assertThat(found("web1")).isEmpty();
  }

  @Test
  void removesNoNodeWhileAllClientAgentsAreCutOff() {
    join(3);
    expire(3);
    leader.time.advance(Duration.ofMinutes(30));
    pool.is("web0", Status.ALIVE);
    leader.time.advance(Duration.ofSeconds(59));
    assertThat(health("web1")).isEqualTo("critical");

    leader.time.advance(Duration.ofSeconds(70));
    assertThat(found("web1")).isEmpty();
  }

  @Test
  void removesAllClientAgentsAfterTheReconnectTimeout() {
    pool.reconnectTimeout = Duration.ofMinutes(10);
    join(3);
    expire(3);
    leader.time.advance(Duration.ofMinutes(14));
    assertThat(found("web1")).isEmpty();
  }

  @Test
  void theBrakeKeepsNodesButNeitherTheirSessionsNorThoseForcedToLeave() {
    leader
        .server
        .capability(Removals.class)
        .configure(new BrakeSettings(50, 3, Duration.ofMinutes(20)));
    join(6);
    var session =
        leader
            .server
            .capability(Sessions.class)
            .create(NewSession.of("web1"), Caller.SYSTEM, leader.server.writes())
            .join();
    leader.lock("lock", session.id().toString());
    expire(5);
    leader.time.advance(Duration.ofMinutes(10));
    assertThat(health("web1")).isEqualTo("critical");
    assertThat(leader.get("lock").orElseThrow().session()).isEmpty();

    pool.unknownLeft.accept("web0");
    leader.time.advance(Duration.ofSeconds(1));
    assertThat(found("web0")).isEmpty();
    assertThat(found("web1")).isPresent();

    leader.time.advance(Duration.ofMinutes(11));
    assertThat(found("web1")).isEmpty();
  }

  private Optional<Node> found(String name) {
    return CatalogQueries.node(leader.store.snapshot(), WatchSet.NONE, name)
        .value()
        .map(CatalogQueries.NodeServices::node);
  }

  private Node node(String name) {
    return found(name).orElseThrow();
  }

  private String health(String name) {
    return CatalogQueries.nodeChecks(leader.store.snapshot(), WatchSet.NONE, name).value().stream()
        .filter(check -> check.id().equals(Check.SERF_HEALTH))
        .map(Check::status)
        .findFirst()
        .orElse("none");
  }
}
