package org.consulkv.server.cluster.condition;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.limits.expiry.MissedTime;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class RenewalGraceTest {
  private static final Duration TTL = ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final MissedTime guard = new MissedTime(time, time);
  private long holders = 5_000;
  private final RenewalGrace grace = new RenewalGrace(() -> holders, guard, time, time);

  /// Starts to lead, and returns when a TTL that begins now expires without a renewal.
  private Duration lead() {
    var expired = new AtomicBoolean();
    long startNanos = time.nanos();
    grace.start();
    guard.extending(time).after(TTL, () -> expired.set(true));
    while (!expired.get()) {
      assertThat(time.runNext()).isTrue();
    }
    grace.stop();
    return Duration.ofNanos(time.nanos() - startNanos);
  }

  @Test
  void theFirstLeaderWaitsLongerForManyHolders() {
    assertThat(lead()).isEqualTo(TTL.plusSeconds(10));
  }

  @Test
  void aFewHoldersGetNoExtraTime() {
    holders = 400;
    assertThat(lead()).isEqualTo(TTL);
  }

  @Test
  void theExtraTimeIsBounded() {
    holders = 1_000_000;
    assertThat(lead()).isEqualTo(TTL.plus(RenewalGrace.MAX));
  }

  @Test
  void anOrdinaryElectionExtendsNothing() {
    grace.leaderKnown();
    time.advance(RenewalGrace.MAX);
    assertThat(lead()).isEqualTo(TTL);
  }

  @Test
  void aRestoreBeginsThePeriodAgain() {
    grace.leaderKnown();
    time.advance(RenewalGrace.MAX);
    grace.restored();
    assertThat(lead()).isEqualTo(TTL.plusSeconds(10));
  }
}
