package org.consulkv.gossip.serf;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolSimulation.Host;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SerfTest {
  @SeededTest(runs = 10)
  void mergesTwoHalvesAfterAPartition(Gen gen) {
    var pool = settled(gen, 4 + gen.size() / 10);
    Host[] half = pool.hosts.subList(0, pool.hosts.size() / 2).toArray(Host[]::new);

    pool.cutOff(half);
    pool.run(ofMinutes(3));
    assertThat(half[0].sees(pool.hosts.getLast())).isEqualTo(MemberStatus.FAILED);

    pool.heal();
    pool.runUntil(pool::allSeeAllAlive, ofMinutes(10));
  }

  @SeededTest(runs = 10)
  void reportsEachUserEventOnceToEachMember(Gen gen) {
    var pool = settled(gen, 2 + gen.size() / 5).loss(20);
    int events = 1 + gen.below(10);

    for (int i = 0; i < events; i++) {
      gen.oneOf(pool.hosts).step(new SerfInput.FireEvent("e" + i, Bytes.utf8("payload"), false));
    }
    pool.run(ofSeconds(90));

    for (Host host : pool.hosts) {
      assertThat(host.count(PoolEvent.User.class)).as(host.name).isEqualTo(events);
    }
  }

  @SeededTest(runs = 10)
  void collectsTheAnswersOfTheMembersThatAQuerySelects(Gen gen) {
    var pool = settled(gen, 3 + gen.size() / 10, PoolSimulation.withReliableBroadcasts());
    Host asker = gen.oneOf(pool.hosts);
    QueryFilter some = new QueryFilter.Tagged("name", "^n[12]$");

    asker.step(
        new SerfInput.StartQuery(
            1, "who", Bytes.EMPTY, new QueryOptions(List.of(some), true, 2, ofSeconds(5))));
    pool.run(ofSeconds(2));
    pool.hosts.forEach(host -> {
      for (PoolEvent event : List.copyOf(host.events)) {
        if (event instanceof PoolEvent.QueryReceived(var query)) {
          host.step(new SerfInput.Answer(query, Bytes.utf8("me")));
        }
      }
    });
    pool.run(ofSeconds(10));

    assertThat(asker.answers).containsExactlyInAnyOrder("n1", "n2", "n1=me", "n2=me", "end");
    assertThat(asker.answers.getLast()).isEqualTo("end");
  }

  @SeededTest(runs = 10)
  void distinguishesMembersThatLeftFromThoseThatFailed(Gen gen) {
    var pool = settled(gen, 4 + gen.size() / 5);
    Host leaver = pool.hosts.get(0);
    Host victim = pool.hosts.get(1);

    leaver.step(new SerfInput.Leave());
    victim.running = false;
    pool.runUntil(() -> leaver.left, ofSeconds(20));
    leaver.running = false;

    pool.runUntil(() -> pool.allSee(leaver, MemberStatus.LEFT), ofSeconds(10));
    pool.runUntil(() -> pool.allSee(victim, MemberStatus.FAILED), ofSeconds(90));
    for (Host host : pool.hosts.subList(2, pool.hosts.size())) {
      assertThat(host.count(PoolEvent.Left.class)).isEqualTo(1);
      assertThat(host.count(PoolEvent.Failed.class)).isEqualTo(1);
    }
  }

  @SeededTest(runs = 10)
  void marksAFailedMemberAsLeftAfterForceLeave(Gen gen) {
    var pool = settled(gen, 4 + gen.size() / 10, PoolSimulation.withReliableBroadcasts());
    Host victim = pool.hosts.getFirst();
    victim.running = false;
    pool.runUntil(() -> pool.allSee(victim, MemberStatus.FAILED), ofSeconds(90));

    boolean prune = gen.onceIn(2);
    pool.hosts.get(1).step(new SerfInput.ForceLeave(victim.name, prune));

    MemberStatus wanted = prune ? MemberStatus.NONE : MemberStatus.LEFT;
    pool.runUntil(() -> pool.allSee(victim, wanted), ofSeconds(10));
  }

  @SeededTest(runs = 10)
  void keepsALivingMemberAfterForceLeave(Gen gen) {
    var pool = settled(gen, 3 + gen.size() / 10);
    Host alive = pool.hosts.getLast();

    pool.hosts.getFirst().step(new SerfInput.ForceLeave(alive.name, false));
    pool.run(ofSeconds(5));

    assertThat(pool.allSeeAllAlive()).isTrue();
  }

  @SeededTest(runs = 5)
  void reapsFailedMembersAfterTheReconnectTimeout(Gen gen) {
    var pool = new PoolSimulation(gen, PoolSimulation.withTimeouts(_ -> ofMinutes(2))).members(5);
    pool.runUntil(pool::allSeeAllAlive, ofSeconds(60));
    Host victim = pool.hosts.getFirst();

    victim.running = false;
    pool.runUntil(() -> pool.allSee(victim, MemberStatus.FAILED), ofSeconds(90));
    pool.runUntil(() -> pool.allSee(victim, MemberStatus.NONE), ofMinutes(4));

    assertThat(pool.hosts.getLast().count(PoolEvent.Reaped.class)).isEqualTo(1);
  }

  @SeededTest(runs = 5)
  void reapsAMemberAfterItsOwnReconnectTimeout(Gen gen) {
    var pool =
        new PoolSimulation(
                gen,
                PoolSimulation.withOwnReconnectTimeouts(
                    member -> Optional.of(ofMinutes(2)).filter(_ -> member.name().equals("n1"))))
            .members(5);
    pool.runUntil(pool::allSeeAllAlive, ofSeconds(60));
    Host withOwnTimeout = pool.hosts.get(0);
    Host other = pool.hosts.get(1);

    withOwnTimeout.running = false;
    other.running = false;
    pool.runUntil(() -> pool.allSee(withOwnTimeout, MemberStatus.FAILED), ofSeconds(90));
    pool.runUntil(() -> pool.allSee(withOwnTimeout, MemberStatus.NONE), ofMinutes(4));
    pool.run(ofMinutes(10));

    assertThat(pool.allSee(other, MemberStatus.FAILED)).isTrue();
  }

  @SeededTest(runs = 5)
  void broadcastsNewTags(Gen gen) {
    var pool = settled(gen, 3 + gen.size() / 5);
    Host changed = gen.oneOf(pool.hosts);

    changed.step(new SerfInput.TagsChanged(Map.of("role", "db")));

    pool.runUntil(
        () ->
            pool.hosts.stream()
                .allMatch(h ->
                    h.serf.find(changed.name).orElseThrow().tags().equals(Map.of("role", "db"))),
        ofSeconds(10));
  }

  @SeededTest(runs = 20)
  void toleratesDamagedPackets(Gen gen) {
    var pool = settled(gen, 3 + gen.size() / 10).damage(30).loss(5);

    pool.hosts.getFirst().step(new SerfInput.FireEvent("e", Bytes.EMPTY, false));
    pool.run(ofMinutes(2));
    pool.damage(0).loss(0);

    pool.runUntil(pool::allSeeAllAlive, ofMinutes(3));
  }

  @SeededTest(runs = 5)
  void acceptsAMemberThatLeftAndRestarted(Gen gen) {
    var pool = settled(gen, 3 + gen.size() / 10);
    Host leaver = pool.hosts.getLast();
    leaver.step(new SerfInput.Leave());
    pool.runUntil(() -> pool.allSee(leaver, MemberStatus.LEFT), ofSeconds(30));
    leaver.running = false;

    Host again = pool.start(leaver.name);

    pool.runUntil(
        () ->
            pool.hosts.stream()
                .filter(h -> h.running)
                .allMatch(h -> h.sees(again) == MemberStatus.ALIVE),
        ofSeconds(20));
  }

  @SeededTest(runs = 5)
  void resolvesANameConflictInFavourOfTheFirstMember(Gen gen) {
    var pool = settled(gen, 4 + gen.size() / 20);
    Host first = pool.hosts.get(1);

    Host second = pool.start(first.name);

    pool.runUntil(() -> second.count(PoolEvent.NameLost.class) > 0, ofSeconds(60));
    assertThat(first.count(PoolEvent.NameLost.class)).isZero();
  }

  @SeededTest(runs = 5)
  void ignoresMessagesWithATimeThatWouldOverflowTheClocks(Gen gen) {
    var pool = settled(gen, 3);
    Host host = pool.hosts.get(0);
    Host other = pool.hosts.get(1);
    long time = Long.MAX_VALUE - gen.below(1000);

    receive(host, new SerfMessage.UserEvent(time, "odd", Bytes.EMPTY, false));
    receive(host, new SerfMessage.LeaveIntent(time, other.name, false));
    receive(host, new SerfMessage.JoinIntent(time, other.name));
    Bytes state =
        SerfCodec.encode(
            new SerfMessage.State(time, Map.of(other.name, time), Set.of(), time, List.of(), time));
    host.step(new SerfInput.StateReceived(List.of(), state, true));
    assertThat(host.count(PoolEvent.User.class)).isZero();
    assertThat(host.sees(other)).isEqualTo(MemberStatus.ALIVE);

    other.step(new SerfInput.FireEvent("deploy", Bytes.EMPTY, false));
    other.step(new SerfInput.Leave());
    pool.runUntil(() -> host.sees(other) == MemberStatus.LEFT, ofSeconds(30));
    assertThat(host.count(PoolEvent.User.class)).isEqualTo(1);
    assertThat(SnapshotRecord.of(host.snapshot).eventTime()).isLessThan(100);
  }

  /// A `force-leave` at the moment of a restart can have the time of the join. If the member misses
  /// it, nothing else corrects its status.
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aJoinWinsOverALeaveOfTheSameTime(boolean isKnown, boolean leaveIsFirst) {
    var pool = settled(new Gen(1, 1), 2);
    Host host = pool.hosts.getFirst();
    String name = isKnown ? pool.hosts.getLast().name : "late";
    List<SerfMessage> intents =
        List.of(new SerfMessage.LeaveIntent(50, name, false), new SerfMessage.JoinIntent(50, name));

    (leaveIsFirst ? intents : intents.reversed()).forEach(intent -> receive(host, intent));
    Host member = isKnown ? pool.hosts.getLast() : pool.start(name);
    pool.runUntil(() -> host.sees(member) != MemberStatus.NONE, ofSeconds(10));

    assertThat(host.sees(member)).isEqualTo(MemberStatus.ALIVE);
    assertThat(host.events)
        .noneMatch(event ->
            event instanceof PoolEvent.Joined(var joined)
                && joined.status() == MemberStatus.LEAVING);
  }

  @Test
  void aStateExchangeThatRepeatsTheTimeOfALeaveDoesNotUndoIt() {
    var pool = settled(new Gen(1, 1), 2);
    Host host = pool.hosts.getFirst();
    Host other = pool.hosts.getLast();
    receive(host, new SerfMessage.LeaveIntent(50, other.name, false));

    host.step(new SerfInput.StateReceived(List.of(), host.serf.delegateState(), false));

    assertThat(host.sees(other)).isEqualTo(MemberStatus.LEAVING);
  }

  @Test
  void aMemberThatHasMissedItsForcedLeaveDoesNotStayLeaving() {
    var pool = settled(new Gen(1, 1), 2);
    Host host = pool.hosts.getFirst();
    Host other = pool.hosts.getLast();
    pool.cutOff(host);
    receive(host, new SerfMessage.LeaveIntent(50, other.name, false));
    receive(other, new SerfMessage.JoinIntent(50, other.name));
    pool.run(ofSeconds(2));
    pool.heal();
    pool.run(ofMinutes(1));
    assertThat(host.sees(other)).isEqualTo(MemberStatus.LEAVING);

    pool.run(ofMinutes(5));

    assertThat(host.sees(other)).isEqualTo(MemberStatus.ALIVE);
  }

  /// A chain of relays could be so long that it overflows the stack.
  @SeededTest(runs = 1)
  void dropsARelayWithinARelay(Gen gen) {
    var pool = settled(gen, 2);
    Host host = pool.hosts.getFirst();
    Bytes event = SerfCodec.encode(new SerfMessage.UserEvent(50, "relayed", Bytes.EMPTY, false));
    var relay = new SerfMessage.Relay(host.address, host.name, event);

    receive(host, new SerfMessage.Relay(host.address, host.name, SerfCodec.encode(relay)));
    assertThat(host.count(PoolEvent.User.class)).isZero();

    receive(host, relay);
    assertThat(host.count(PoolEvent.User.class)).isEqualTo(1);
  }

  private static void receive(Host host, SerfMessage message) {
    host.step(new SerfInput.StreamReceived(host.address, SerfCodec.encode(message)));
  }

  @SeededTest(runs = 5)
  void recordsThatItLeftEvenIfAnotherMemberJoinsMeanwhile(Gen gen) {
    var pool = settled(gen, 3);
    Host leaver = pool.hosts.getLast();

    leaver.step(new SerfInput.Leave());
    Host late = pool.start("late");
    pool.runUntil(() -> leaver.left, ofSeconds(30));

    assertThat(leaver.sees(late)).isEqualTo(MemberStatus.ALIVE);
    assertThat(SnapshotRecord.of(leaver.snapshot).left()).isTrue();
  }

  private static PoolSimulation settled(Gen gen, int members) {
    return settled(gen, members, SerfConfig.LAN);
  }

  private static PoolSimulation settled(Gen gen, int members, SerfConfig config) {
    var pool = new PoolSimulation(gen, config).members(members);
    pool.runUntil(pool::allSeeAllAlive, ofSeconds(60));
    pool.run(ofSeconds(10));
    return pool;
  }
}
