package org.consulkv.gossip.serf;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolSimulation.Host;
import org.consulkv.gossip.swim.SwimMetrics.CounterName;
import org.consulkv.gossip.swim.SwimMetrics.GaugeName;
import org.consulkv.gossip.swim.SwimMetrics.TimerName;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

class SerfMetricsTest {
  @SeededTest(runs = 5)
  void countsMembersThatJoinFailAndLeave(Gen gen) {
    var pool = settled(gen);
    Host watcher = pool.hosts.getFirst();
    Host victim = pool.hosts.getLast();
    assertThat(watcher.metrics.of(CounterName.JOIN)).isEqualTo(pool.hosts.size());
    assertThat(watcher.metrics.of(CounterName.ALIVE)).isGreaterThanOrEqualTo(pool.hosts.size() - 1);
    assertThat(watcher.metrics.of(CounterName.DEAD)).isZero();

    pool.cutOff(victim);
    pool.runUntil(() -> pool.allSee(victim, MemberStatus.FAILED), ofSeconds(90));
    assertThat(watcher.metrics.of(CounterName.FAILED)).isEqualTo(1);
    assertThat(watcher.metrics.of(CounterName.SUSPECT)).isPositive();
    assertThat(watcher.metrics.of(CounterName.DEAD)).isEqualTo(1);

    pool.heal();
    pool.runUntil(pool::allSeeAllAlive, ofMinutes(10));
    assertThat(watcher.metrics.of(CounterName.JOIN)).isEqualTo(pool.hosts.size() + 1L);

    victim.step(new SerfInput.Leave());
    pool.runUntil(() -> pool.allSee(victim, MemberStatus.LEFT), ofMinutes(1));
    assertThat(watcher.metrics.of(CounterName.LEFT)).isEqualTo(1);
  }

  @SeededTest(runs = 5)
  void countsAFlappingMember(Gen gen) {
    var pool = settled(gen);
    Host victim = pool.hosts.getLast();
    Host watcher = pool.hosts.getFirst();
    pool.cutOff(victim);
    pool.runUntil(() -> watcher.sees(victim) == MemberStatus.FAILED, ofSeconds(90));
    assertThat(watcher.metrics.of(CounterName.FLAP)).isZero();

    pool.heal();
    pool.runUntil(() -> watcher.sees(victim) == MemberStatus.ALIVE, ofSeconds(50));

    assertThat(watcher.metrics.of(CounterName.FLAP)).isEqualTo(1);
  }

  @SeededTest(runs = 5)
  void measuresProbesEventsAndQueues(Gen gen) {
    var pool = settled(gen);
    Host sender = pool.hosts.getFirst();
    sender.step(new SerfInput.FireEvent("deploy", Bytes.utf8("v1"), false));
    pool.run(ofSeconds(15));

    for (Host host : pool.hosts) {
      assertThat(host.metrics.of(CounterName.EVENTS)).isEqualTo(1);
      assertThat(host.metrics.durations.get(TimerName.PROBE)).isBetween(1L, ofSeconds(9).toNanos());
      assertThat(host.metrics.durations).containsKey(TimerName.ADJUSTMENT);
      assertThat(host.metrics.sizes)
          .containsKeys(
              GaugeName.INTENTS,
              GaugeName.EVENTS,
              GaugeName.QUERIES,
              GaugeName.BROADCASTS,
              GaugeName.RECEIVED);
    }
    assertThat(sender.metrics.sizes.get(GaugeName.SENT)).isPositive();
  }

  private static PoolSimulation settled(Gen gen) {
    var pool = new PoolSimulation(gen, SerfConfig.LAN).members(4 + gen.size() / 20);
    pool.runUntil(pool::allSeeAllAlive, ofMinutes(1));
    pool.run(ofSeconds(10));
    return pool;
  }
}
