package org.consulkv.limits.expiry;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class MissedTimeTest {
  private static final Duration TTL = ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final PausingClock clock = new PausingClock();
  private final ExpiryGuard guard = new MissedTime(clock, time);
  private final Timers ttls = guard.extending(time);
  private Duration expiredAt = Duration.ZERO;

  /// Time passes without timers during a pause.
  private final class PausingClock implements Clock {
    private long pausedNanos;

    void pause(Duration length) {
      pausedNanos += length.toNanos();
    }

    @Override
    public Instant now() {
      return time.now();
    }

    @Override
    public long nanos() {
      return time.nanos() + pausedNanos;
    }
  }

  private Timers.Scheduled startTtl() {
    return ttls.after(TTL, () -> expiredAt = Duration.ofNanos(clock.nanos()));
  }

  @Test
  void extendsNothingWithoutMissedTime() {
    startTtl();
    time.advance(ofSeconds(100));
    assertThat(expiredAt).isEqualTo(TTL);
  }

  @Test
  void ticksOnlyWhileSomethingCanExpire() {
    assertThat(time.pending()).isZero();
    startTtl().cancel();
    Timers.Scheduled watch = guard.watch();
    time.advance(ofSeconds(5));
    assertThat(time.pending()).isOne();

    watch.cancel();
    time.advance(ofSeconds(1));
    assertThat(time.pending()).isZero();
    assertThat(expiredAt).isZero();
  }

  @Test
  void countsOverlappingWaitsOnceAndAddsASecond() {
    startTtl();
    time.advance(ofSeconds(5));
    guard.missed(ofSeconds(2));
    guard.missed(ofSeconds(3));
    time.advance(ofSeconds(100));
    assertThat(expiredAt).isEqualTo(TTL.plusSeconds(3 + 1));
  }

  @Test
  void ignoresTimeThatWasMissedBeforeTheRenewal() {
    guard.missed(ofSeconds(30));
    time.advance(ofSeconds(1));
    startTtl();
    time.advance(ofSeconds(100));
    assertThat(expiredAt).isEqualTo(TTL.plusSeconds(1));
  }

  @Test
  void boundsTheExtensionInAnEndlessOverload() {
    startTtl();
    for (int i = 0; i < 1000; i++) {
      guard.missed(Duration.ZERO);
      time.advance(ofMillis(i % 10 == 0 ? 1100 : 300));
    }
    assertThat(expiredAt).isEqualTo(TTL.plus(ExpiryGuard.MAX_EXTENSION));
  }

  @Test
  void noticesAPauseBeforeItsOwnTickHasRun() {
    guard.watch();
    clock.pause(ofSeconds(12));
    assertThat(guard.remaining(TTL, ofSeconds(2))).isEqualTo(TTL.plusSeconds(1));
  }

  @Test
  void leavesOneSecondAfterAPauseThatOutlastsTheExtension() {
    guard.watch();
    clock.pause(Duration.ofMinutes(5));
    assertThat(guard.remaining(TTL, ofSeconds(290))).isEqualTo(ofSeconds(1));

    clock.pause(ofSeconds(2));
    assertThat(guard.remaining(TTL, ofSeconds(292))).isZero();
  }

  @Test
  void reportsOnlyRecentMissedTime() {
    guard.missed(ofSeconds(4));
    time.advance(ofSeconds(2));
    assertThat(guard.lastMissed(ofSeconds(1))).isEqualTo(ofSeconds(5));

    time.advance(ofMillis(1));
    assertThat(guard.lastMissed(ofSeconds(1))).isZero();
  }
}
