package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
}
