package org.consulkv.server.keyvalue.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.state.session.SessionId;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class SessionTimersTest {
  private static final SessionId ID = new SessionId(new UUID(1, 2));
  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final List<SessionId> ended = new ArrayList<>();
  private boolean logFails;
  private final SessionTimers timers = new SessionTimers(time, ExpiryGuard.NONE, this::end);

  @Test
  void expireASessionAfterTwiceItsTtl() {
    timers.restart(ID, TTL.multipliedBy(2), false);
    time.advance(TTL.multipliedBy(2).minusNanos(1));
    assertThat(ended).isEmpty();
    time.advance(Duration.ofNanos(1));
    assertThat(ended).containsExactly(ID);
    assertThat(timers.size()).isZero();
  }

  @Test
  void keepASessionThatIsRenewed() {
    timers.restart(ID, TTL.multipliedBy(2), false);
    for (int i = 0; i < 100; i++) {
      time.advance(Duration.ofSeconds(19));
      assertThat(timers.restart(ID, TTL.multipliedBy(2), false)).isTrue();
    }
    assertThat(ended).isEmpty();
    assertThat(time.pending()).isEqualTo(1);
  }

  @Test
  void ignoreASessionThatWasDestroyed() {
    timers.restart(ID, TTL.multipliedBy(2), false);
    timers.stop(ID);
    time.advance(Duration.ofDays(1));
    assertThat(ended).isEmpty();
    assertThat(time.pending()).isZero();
  }

  @Test
  void stopWhenAnotherServerLeads() {
    timers.restart(ID, TTL.multipliedBy(2), false);
    timers.stopAll();
    time.advance(Duration.ofDays(1));
    assertThat(ended).isEmpty();
  }

  @Test
  void retryWhenTheLogRefuses() {
    logFails = true;
    timers.restart(ID, TTL.multipliedBy(2), false);
    time.advance(Duration.ofSeconds(20));
    assertThat(ended).hasSize(1);
    time.advance(Duration.ofSeconds(10));
    assertThat(ended).hasSize(2);
    time.advance(Duration.ofSeconds(19));
    assertThat(ended).hasSize(2);
    logFails = false;
    time.advance(Duration.ofSeconds(1));
    assertThat(ended).hasSize(3);
    time.advance(Duration.ofDays(1));
    assertThat(ended).hasSize(3);
  }

  @Test
  void restartTheTtlAfterSixFailedAttempts() {
    logFails = true;
    timers.restart(ID, TTL.multipliedBy(2), false);
    time.advance(Duration.ofSeconds(20 + 10 + 20 + 40 + 80 + 160));
    assertThat(ended).hasSize(6);
    time.advance(Duration.ofSeconds(19));
    assertThat(ended).hasSize(6);
    time.advance(Duration.ofSeconds(1));
    assertThat(ended).hasSize(7);
  }

  @Test
  void doNotRenewAnExpiredSession() {
    logFails = true;
    timers.restart(ID, TTL.multipliedBy(2), false);
    time.advance(Duration.ofSeconds(20));
    assertThat(timers.restart(ID, TTL.multipliedBy(2), false)).isFalse();
  }

  private CompletableFuture<?> end(SessionId id) {
    ended.add(id);
    return logFails
        ? CompletableFuture.failedFuture(new LogException(Reason.NO_LEADER, "no leader"))
        : CompletableFuture.completedFuture(null);
  }
}
