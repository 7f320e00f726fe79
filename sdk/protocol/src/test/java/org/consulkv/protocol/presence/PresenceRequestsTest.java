package org.consulkv.protocol.presence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PresenceRequestsTest {
  private static final long SILENT = PresenceRequests.SILENCE.toNanos() + 10;

  private final PresenceRequests<String> requests = new PresenceRequests<>();

  @Test
  void aSilentRequestIsClosedOnlyAfterANewerOneIsAccepted() {
    requests.sent("old", "a", 0);
    requests.heard("old", 1);
    assertThat(requests.needsAnother("a", false, 2)).isFalse();
    assertThat(requests.needsAnother("a", false, SILENT)).isTrue();

    requests.sent("new", "a", SILENT);
    assertThat(requests.superseded(false, SILENT)).isEmpty();
    requests.heard("new", SILENT + 1);
    assertThat(requests.superseded(false, SILENT + 1)).containsExactly("old");
  }

  @Test
  void opensAtMostFourRequestsToAnAgent() {
    for (int i = 0; i < 4; i++) {
      assertThat(requests.needsAnother("a", true, i * SILENT)).isTrue();
      requests.sent("request" + i, "a", i * SILENT);
    }
    assertThat(requests.needsAnother("a", true, 4 * SILENT)).isFalse();
    assertThat(requests.needsAnother("b", true, 4 * SILENT)).isTrue();
  }

  @Test
  void aRequestThatIsAcceptedLateIsSupersededBeforeItIsClosed() {
    requests.sent("late", "a", 0);
    requests.sent("second", "b", 1);
    requests.heard("second", 2);
    requests.heard("late", 3);
    assertThat(requests.superseded(true, 4)).isEmpty();
    assertThat(requests.needsAnother("b", false, 4)).isFalse();
    assertThat(requests.needsAnother("b", true, 4)).isTrue();

    requests.sent("third", "b", 4);
    requests.heard("third", 5);
    assertThat(requests.superseded(true, 5)).containsExactly("late", "second");
    assertThat(requests.superseded(false, 5)).containsExactly("second");
  }
}
