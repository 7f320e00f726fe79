package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class CongestionTest {
  private final VirtualTime time = new VirtualTime();
  private final List<Duration> missed = new ArrayList<>();
  private final Congestion congestion =
      new Congestion(
          time,
          new ExpiryGuard() {
            @Override
            public void missed(Duration waited) {
              missed.add(waited);
            }
          });

  @Test
  void anOverloadThatDelaysNoRenewalExtendsNothing() {
    congestion.waited(Congestion.LATE.minusMillis(1));

    assertThat(congestion.isPresent()).isFalse();
    assertThat(missed).isEmpty();
  }

  @Test
  void lastsWhileRequestsAreLateOrConnectionsAreTurnedAway() {
    congestion.waited(Congestion.LATE);
    time.advance(Congestion.CALM.minusMillis(1));
    congestion.overflowed();
    time.advance(Congestion.CALM.minusMillis(1));
    assertThat(congestion.isPresent()).isTrue();

    time.advance(Duration.ofMillis(1));
    assertThat(congestion.isPresent()).isFalse();
    assertThat(missed).containsExactly(Congestion.LATE, Duration.ZERO);
  }

  @Test
  void theBacklogThatPausesFillDoesNotSustainIt() {
    congestion.waited(Congestion.LATE);
    time.advance(Congestion.MAX_PACING.minusMillis(1));
    congestion.overflowedWhilePacing();
    time.advance(Congestion.CALM.minusMillis(1));
    congestion.overflowedWhilePacing();
    assertThat(congestion.isPresent()).isTrue();

    time.advance(Duration.ofMillis(1));
    assertThat(congestion.isPresent()).isFalse();
    assertThat(missed).containsExactly(Congestion.LATE, Duration.ZERO, Duration.ZERO);
  }

  @Test
  void aListenerReportsAnEventLoopThatFallsBehind() throws IOException {
    try (HttpListener listener =
        HttpListener.start(
            EchoApplication.config(EchoApplication.loopback(), 0), new EchoApplication(), null)) {
      var isBusy = new CompletableFuture<Boolean>();
      var mayContinue = new CompletableFuture<Boolean>();
      listener
          .loop()
          .execute(() -> {
            isBusy.complete(true);
            mayContinue.join();
          });
      try {
        isBusy.join();
        listener.observeOverload(true, congestion);
        assertThat(listener.isCongested()).isFalse();

        time.advance(Congestion.LATE);
        listener.observeOverload(true, congestion);
        assertThat(listener.isCongested()).isTrue();
        assertThat(missed).contains(Congestion.LATE);

        listener.observeOverload(false, congestion);
        assertThat(listener.isCongested()).isFalse();
      } finally {
        mayContinue.complete(true);
      }
    }
  }
}
