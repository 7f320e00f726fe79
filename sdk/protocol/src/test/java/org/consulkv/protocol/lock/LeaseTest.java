package org.consulkv.protocol.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseTest {
  private static final Lease CLOSED = Lease.closed(Duration.ofNanos(30), Duration.ofNanos(10));

  @Test
  void isNotTrustedBeforeItsFirstConfirmationOrAfterALoss() {
    assertThat(CLOSED.isTrusted(0)).isFalse();
    assertThat(CLOSED.confirmed(100).close().state(101)).isEqualTo(Lease.State.CLOSED);
    assertThat(CLOSED.confirmed(100).close().remaining(101)).isZero();
  }

  @Test
  void agesFromTheStartOfTheRequestWhereverTheClockBegins() {
    for (long sent : new long[] {-100, 0, Long.MAX_VALUE - 5}) {
      Lease lease = CLOSED.confirmed(sent);
      assertThat(lease.state(sent + 10)).isEqualTo(Lease.State.FRESH);
      assertThat(lease.state(sent + 11)).isEqualTo(Lease.State.DUE);
      assertThat(lease.isTrusted(sent + 30)).isTrue();
      assertThat(lease.state(sent + 31)).isEqualTo(Lease.State.EXPIRED);
      assertThat(lease.isTrusted(sent + 31)).isFalse();
    }
  }

  @Test
  void theLatestRequestCountsInWhateverOrderTheResponsesArrive() {
    assertThat(CLOSED.confirmed(100).confirmed(120).remaining(125)).hasNanos(25);
    assertThat(CLOSED.confirmed(120).confirmed(100).remaining(125)).hasNanos(25);
  }
}
