package org.consulkv.gossip.swim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.gossip.swim.SwimMessage.Alive;
import org.consulkv.gossip.swim.SwimMessage.Suspect;
import org.consulkv.gossip.swim.SwimSimulation.Host;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// Members that get too little processor time, and whose messages are therefore late.
class SlowMembersTest {
  private static final SwimConfig LAN = SwimConfig.LAN;
  private static final int MEMBERS = 10;
  private static final Duration SHORTEST_SUSPICION = LAN.suspicionMin(MEMBERS);
  private static final Duration LONGEST_SUSPICION =
      SHORTEST_SUSPICION.multipliedBy(LAN.suspicionMaxMult());

  @SeededTest(runs = 10)
  void declaresNoMemberDeadWhileAllAreStarved(Gen gen) {
    var pool = SwimTest.settled(gen, MEMBERS);

    pool.hosts.forEach(host -> pool.pauseRepeatedly(host, ofSeconds(4), ofMillis(100)));
    pool.run(ofMinutes(1));

    assertThat(pool.deaths).isEmpty();
  }

  /// As an overloaded server. The others may declare it dead, because it answers too late.
  @SeededTest(runs = 10)
  void declaresNoOtherMemberDeadWhileItAloneIsStarved(Gen gen) {
    var pool = SwimTest.settled(gen, MEMBERS);
    Host starved = gen.oneOf(pool.hosts);

    pool.pauseRepeatedly(starved, ofSeconds(gen.oneOf(List.of(1, 4, 20))), ofMillis(100));
    pool.run(ofMinutes(3));

    assertThat(pool.deaths).allMatch(starved.name::equals);
  }

  @SeededTest(runs = 10)
  void detectsACrashWhileAllAreStarved(Gen gen) {
    var pool = SwimTest.settled(gen, MEMBERS);
    Host victim = gen.oneOf(pool.hosts);

    pool.hosts.forEach(host -> pool.pauseRepeatedly(host, ofSeconds(2), ofMillis(100)));
    victim.running = false;

    pool.runUntil(() -> pool.allOthersSee(victim, NodeState.DEAD), ofMinutes(2));
  }

  @SeededTest(runs = 10)
  void doesNotCountItsOwnPauseAgainstASuspect(Gen gen) {
    var pool = SwimTest.settled(gen, MEMBERS);
    Host observer = isolatedObserver(pool);
    Host suspect = pool.hosts.getLast();
    receive(observer, new Suspect(1, suspect.name, observer.name));

    observer.pausedUntil = pool.nowNanos() + ofMinutes(5).toNanos();
    pool.run(ofMinutes(5).plus(LONGEST_SUSPICION).minusSeconds(1));
    assertThat(observer.sees(suspect, NodeState.SUSPECT)).isTrue();

    pool.run(ofSeconds(2));
    assertThat(observer.sees(suspect, NodeState.DEAD)).isTrue();
  }

  @SeededTest(runs = 10)
  void doesNotSuspectAMemberThatRefutedDuringTheProbe(Gen gen) {
    var pool = SwimTest.settled(gen, 2);
    Host observer = isolatedObserver(pool);
    Host target = pool.hosts.getLast();
    Node node = observer.swim.find(target.name).orElseThrow().node();

    for (int incarnation = 2; incarnation < 30; incarnation++) {
      receive(observer, new Alive(incarnation, node));
      pool.run(ofMillis(400));

      assertThat(observer.sees(target, NodeState.ALIVE)).isTrue();
    }
  }

  @SeededTest(runs = 10)
  void startsAnewIfASuspicionOvertakesTheRefutationOfTheLast(Gen gen) {
    var pool = SwimTest.settled(gen, MEMBERS);
    Host observer = isolatedObserver(pool);
    Host suspect = pool.hosts.getLast();
    for (String accuser : List.of("n2", "n3", "n4")) {
      receive(observer, new Suspect(1, suspect.name, accuser));
    }
    pool.run(SHORTEST_SUSPICION.minusMillis(500));

    receive(observer, new Suspect(2, suspect.name, "n2"));

    pool.run(SHORTEST_SUSPICION);
    assertThat(observer.sees(suspect, NodeState.SUSPECT)).isTrue();
    pool.run(LONGEST_SUSPICION);
    assertThat(observer.sees(suspect, NodeState.DEAD)).isTrue();
  }

  /// The suspect acks the pings over TCP, so no probe fails, but it gets no packet to refute.
  @SeededTest(runs = 10)
  void doesNotTakeCopiesOfASuspicionForConfirmations(Gen gen) {
    var pool = SwimTest.settled(gen, MEMBERS);
    Host suspect = pool.hosts.getLast();
    suspect.answersOnlyStreamPings = true;
    Node node = suspect.swim.find(suspect.name).orElseThrow().node();

    var state = new SwimInput.StateReceived(List.of(new NodeRecord(node, 1, NodeState.SUSPECT)));
    pool.hosts.forEach(host -> host.step(state));

    pool.run(LONGEST_SUSPICION.minusSeconds(1));
    assertThat(pool.deaths).isEmpty();
    pool.run(ofSeconds(2));
    assertThat(pool.allOthersSee(suspect, NodeState.DEAD)).isTrue();
  }

  /// Returns the first member, which from now on receives only what the test passes to it.
  private static Host isolatedObserver(SwimSimulation pool) {
    pool.hosts.stream().skip(1).forEach(host -> host.running = false);
    return pool.hosts.getFirst();
  }

  private static void receive(Host host, SwimMessage message) {
    host.step(new SwimInput.Received(host.address, List.of(message)));
  }
}
