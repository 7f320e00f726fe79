package org.consulkv.gossip.serf;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolSimulation.Host;
import org.consulkv.gossip.swim.SwimConfig;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// Members that use the name or the id of another one.
class ConflictsTest {
  /// Probes are so rare that no failure is detected during a test.
  private static final SerfConfig RARE_PROBES =
      SerfConfig.of(
          new SwimConfig(
              ofMinutes(60),
              ofMillis(500),
              3,
              4,
              6,
              ofMillis(200),
              3,
              ofSeconds(30),
              4,
              ofSeconds(30),
              ofSeconds(30),
              1400,
              8));

  private static final Map<String, String> ID = Map.of("id", "7");

  @SeededTest(runs = 10)
  void acceptsMembersThatRestartAtOnceWithOtherAddresses(Gen gen) {
    var pool = settled(gen, RARE_PROBES);
    List<Host> stopped = List.copyOf(pool.hosts.subList(0, 1 + gen.below(3)));
    stopped.forEach(host -> host.running = false);

    List<Host> restarted = stopped.stream().map(host -> pool.start(host.name)).toList();

    pool.runUntil(() -> restarted.stream().allMatch(host -> allKnow(pool, host)), ofSeconds(65));
    pool.run(ofMinutes(2));
    for (Host host : restarted) {
      assertThat(host.count(PoolEvent.NameLost.class)).isZero();
      assertThat(allKnow(pool, host)).isTrue();
      assertThat(pool.hosts.get(3).snapshot).contains("alive: " + host.name + " " + host.address);
    }
    assertThat(pool.hosts.get(3).count(PoolEvent.Failed.class)).isZero();
  }

  @SeededTest(runs = 5)
  void acceptsANewAddressOfAMemberWhoseOldOneStillReachesIt(Gen gen) {
    var pool = settled(gen, RARE_PROBES);
    Host before = pool.hosts.getLast();
    before.running = false;
    Host after = pool.start(before.name);
    after.alsoListensOn = before.address;

    pool.runUntil(() -> allKnow(pool, after), ofSeconds(10));
    pool.run(ofMinutes(1));

    assertThat(after.count(PoolEvent.NameLost.class)).isZero();
  }

  @SeededTest(runs = 10)
  void keepsTheAddressOfAMemberThatAnswers(Gen gen) {
    var pool = settled(gen, RARE_PROBES);
    Host first = pool.hosts.get(1);

    Host rival = pool.start(first.name);

    pool.runUntil(() -> rival.count(PoolEvent.NameLost.class) > 0, ofSeconds(10));
    rival.running = false;
    assertThat(allKnow(pool, first)).isTrue();
  }

  @SeededTest(runs = 5)
  void forgedVotesDoNotStopAMemberOfThePool(Gen gen) {
    var pool = settled(gen, SerfConfig.LAN);
    Host victim = pool.hosts.get(gen.below(2));
    Host rival = pool.start(victim.name);
    victim.onSend =
        message -> {
          if (message instanceof SerfMessage.Query query) {
            for (int i = 0; i < 10; i++) {
              var vote =
                  new SerfMessage.QueryResponse(
                      query.time(), query.id(), "x" + i, false, Bytes.EMPTY);
              victim.step(new SerfInput.StreamReceived(rival.address, SerfCodec.encode(vote)));
            }
          }
        };

    victim.step(
        new SerfInput.Received(rival.address, List.of(new SwimMessage.Alive(9, rival.node))));
    pool.run(ofMinutes(1));

    assertThat(victim.count(PoolEvent.NameLost.class)).isZero();
  }

  @SeededTest(runs = 10)
  void refusesTheIdOfAMemberThatAnswers(Gen gen) {
    var pool = settled(gen, SerfConfig.LAN);
    Host original = pool.start("original", ID);
    pool.runUntil(pool::allSeeAllAlive, ofSeconds(60));

    Host clone = pool.start("clone", ID);
    pool.run(ofMinutes(3));

    assertThat(pool.allSee(clone, MemberStatus.NONE)).isTrue();
    clone.running = false;
    assertThat(pool.allSee(original, MemberStatus.ALIVE)).isTrue();
  }

  @SeededTest(runs = 10)
  void acceptsAMemberThatRestartsAtOnceWithAnotherName(Gen gen) {
    var pool = settled(gen, RARE_PROBES);
    Host before = pool.start("before", ID);
    pool.runUntil(pool::allSeeAllAlive, ofSeconds(60));
    before.running = false;

    Host after = pool.start("after", ID);

    pool.runUntil(() -> pool.allSee(after, MemberStatus.ALIVE), ofSeconds(65));
    assertThat(pool.hosts.getFirst().sees(before)).isEqualTo(MemberStatus.FAILED);
  }

  private static boolean allKnow(PoolSimulation pool, Host member) {
    return pool.hosts.stream()
        .filter(host -> host.running)
        .allMatch(host ->
            host.serf.find(member.name).map(Member::address).equals(Optional.of(member.address)));
  }

  private static PoolSimulation settled(Gen gen, SerfConfig config) {
    var pool = new PoolSimulation(gen, config).members(5 + gen.size() / 20);
    pool.runUntil(pool::allSeeAllAlive, ofSeconds(90));
    pool.run(ofSeconds(10));
    return pool;
  }
}
