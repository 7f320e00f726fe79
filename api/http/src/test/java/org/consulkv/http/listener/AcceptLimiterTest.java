package org.consulkv.http.listener;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class AcceptLimiterTest {
  private static final int LOOPS = 2;
  private static final Duration HANDSHAKE = Duration.ofMillis(3);

  private final VirtualTime time = new VirtualTime();
  private final Congestion congestion = new Congestion(time, ExpiryGuard.NONE);
  private final AtomicInteger timeouts = new AtomicInteger();
  private final AcceptLimiter limiter =
      new AcceptLimiter(/* paces= */ true, LOOPS, timeouts::incrementAndGet);
  private final EmbeddedChannel listening = new EmbeddedChannel(limiter);

  AcceptLimiterTest() {
    listening.freezeTime();
  }

  @Test
  void pausesInProportionToTheTimeOfHandshakesOnEachLoop() {
    limiter.limit(listening, congestion);
    limiter.chargeHandshake(HANDSHAKE.toNanos());
    accept(1);

    assertPausesFor(HANDSHAKE.multipliedBy(HttpLimits.PAUSE_PER_HANDSHAKE_TIME).dividedBy(LOOPS));
  }

  @Test
  void boundsThePause() {
    limiter.limit(listening, congestion);
    limiter.chargeHandshake(Duration.ofSeconds(5).toNanos());
    accept(1);

    assertPausesFor(HttpLimits.MAX_ACCEPT_PAUSE);
  }

  @Test
  void reportsAnAbandonedHandshakeUnlessAPauseExplainsIt() {
    limiter.handshakeAbandoned(HttpLimits.MAX_ACCEPT_PAUSE);
    assertThat(timeouts).hasValue(0);

    limiter.handshakeAbandoned(Congestion.LATE);
    assertThat(timeouts).hasValue(1);
  }

  @Test
  void handshakesOutsideACongestionCauseNoPause() {
    limiter.chargeHandshake(HANDSHAKE.toNanos());
    accept(1);
    assertThat(listening.config().isAutoRead()).isTrue();

    limiter.limit(listening, congestion);
    accept(1);
    assertThat(listening.config().isAutoRead()).isTrue();

    limiter.limit(listening, null);
    limiter.chargeHandshake(HANDSHAKE.toNanos());
    accept(1);
    assertThat(listening.config().isAutoRead()).isTrue();
  }

  @Test
  void reportsOnlyARoundThatAcceptsTheWholeBacklog() {
    congestion.waited(Congestion.LATE);
    time.advance(Congestion.CALM);
    limiter.limit(listening, congestion);
    accept(LOOPS * HttpLimits.OVERLOAD_TLS_BACKLOG - 1);
    assertThat(congestion.isPresent()).isFalse();

    accept(LOOPS * HttpLimits.OVERLOAD_TLS_BACKLOG);
    assertThat(congestion.isPresent()).isTrue();
  }

  private void accept(int connections) {
    for (int i = 0; i < connections; i++) {
      listening.pipeline().fireChannelRead("connection");
    }
    listening.pipeline().fireChannelReadComplete();
  }

  private void assertPausesFor(Duration pause) {
    listening.advanceTimeBy(pause.toNanos() - 1, NANOSECONDS);
    listening.runPendingTasks();
    assertThat(listening.config().isAutoRead()).isFalse();

    listening.advanceTimeBy(1, NANOSECONDS);
    listening.runPendingTasks();
    assertThat(listening.config().isAutoRead()).isTrue();
  }
}
