package org.consulkv.gossip.swim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The formula of Lifeguard, section IV.B: `max - (max - min) * log(C + 1) / log(K + 1)`.
class SuspicionTest {
  @Test
  void lastsLongestWithASingleAccuser() {
    assertThat(ends(suspicion(3))).isEqualTo(ofSeconds(30));
  }

  @Test
  void getsShorterWithEachConfirmation() {
    Suspicion suspicion = suspicion(3);

    assertThat(suspicion.confirm("b")).isTrue();
    assertThat(ends(suspicion)).isEqualTo(ofSeconds(18)); // 30 - 24 * log(2) / log(4)
    suspicion.confirm("c");
    suspicion.confirm("d");
    assertThat(ends(suspicion)).isEqualTo(ofSeconds(6));
  }

  @Test
  void countsEachAccuserOnceUpToTheExpectedNumber() {
    Suspicion suspicion = suspicion(1);

    assertThat(suspicion.confirm("a")).isFalse();
    assertThat(suspicion.confirm("b")).isTrue();
    assertThat(suspicion.confirm("c")).isFalse();
  }

  @Test
  void lastsShortestIfNoOtherMemberCouldConfirm() {
    assertThat(ends(suspicion(0))).isEqualTo(ofSeconds(6));
  }

  private static Suspicion suspicion(int expected) {
    return new Suspicion("a", 0, ofSeconds(6), ofSeconds(30), expected);
  }

  private static Duration ends(Suspicion suspicion) {
    return Duration.ofNanos(suspicion.endNanos());
  }
}
