package org.consulkv.protocol.presence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PresenceRequestTest {
  private static final long SILENT = PresenceRequest.SILENCE.toNanos() + 10;

  private final List<PresenceRequest> open = new ArrayList<>();

  @Test
  void aSilentRequestIsClosedOnlyAfterANewerOneIsAccepted() {
    PresenceRequest old = send("a", 0);
    old.heard(1);
    assertThat(PresenceRequest.needsAnother(open, "a", false, 2)).isFalse();
    assertThat(PresenceRequest.needsAnother(open, "a", false, SILENT)).isTrue();

    PresenceRequest newer = send("a", SILENT);
    assertThat(superseded(false, SILENT)).isEmpty();
    newer.heard(SILENT + 1);
    assertThat(superseded(false, SILENT + 1)).containsExactly(old);
  }

  @Test
  void opensAtMostFourRequestsToAnAgent() {
    for (int i = 0; i < 4; i++) {
      assertThat(PresenceRequest.needsAnother(open, "a", true, i * SILENT)).isTrue();
      send("a", i * SILENT);
    }
    assertThat(PresenceRequest.needsAnother(open, "a", true, 4 * SILENT)).isFalse();
    assertThat(PresenceRequest.needsAnother(open, "b", true, 4 * SILENT)).isTrue();
  }

  @Test
  void aRequestThatIsAcceptedLateIsSupersededBeforeItIsClosed() {
    PresenceRequest late = send("a", 0);
    PresenceRequest second = send("b", 1);
    second.heard(2);
    late.heard(3);
    assertThat(superseded(true, 4)).isEmpty();
    assertThat(PresenceRequest.needsAnother(open, "b", false, 4)).isFalse();
    assertThat(PresenceRequest.needsAnother(open, "b", true, 4)).isTrue();

    send("b", 4).heard(5);
    assertThat(superseded(true, 5)).containsExactly(late, second);
    assertThat(superseded(false, 5)).containsExactly(second);
  }

  private PresenceRequest send(String agent, long nowNanos) {
    var request = new PresenceRequest(agent, nowNanos);
    open.add(request);
    return request;
  }

  private List<PresenceRequest> superseded(boolean agentless, long nowNanos) {
    return open.stream().filter(it -> it.isSuperseded(open, agentless, nowNanos)).toList();
  }
}
