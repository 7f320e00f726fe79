package org.consulkv.gossip.swim;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;

/// The build runs it with 200 members and one minute of packet loss. The long form:
/// `-Dgossip.members=1000 -Dgossip.minutes=10`.
@IntegrationTier
class SwimLargePoolTest {
  private static final int MEMBERS = Integer.getInteger("gossip.members", 200);
  private static final Duration LOSSY = ofMinutes(Integer.getInteger("gossip.minutes", 1));

  @SeededTest(runs = 1)
  void convergesDetectsAFailureAndToleratesPacketLoss(Gen gen) {
    var pool = new SwimSimulation(gen, SwimConfig.LAN);
    pool.members(MEMBERS);
    assertThat(pool.runUntil(pool::allSeeAllAlive, ofMinutes(2))).isLessThan(ofSeconds(60));

    var victim = pool.hosts.get(MEMBERS / 2);
    victim.running = false;
    Duration taken = pool.runUntil(() -> pool.allOthersSee(victim, NodeState.DEAD), ofSeconds(200));
    assertThat(taken).isLessThan(SwimTest.detectionBound(MEMBERS));

    pool.deaths.clear();
    pool.loss(20).run(LOSSY);
    assertThat(pool.deaths).isEmpty();
  }
}
