package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ClientActivityTest {
  private final VirtualTime time = new VirtualTime();
  private final ClientActivity activity = new ClientActivity(time);

  @Test
  void lastsForTenSecondsAfterEachRequest() {
    assertThat(activity.updateAndTest()).isFalse();
    for (int request = 0; request < 3; request++) {
      activity.recordRequest();
      time.advance(Duration.ofSeconds(9));
      assertThat(activity.updateAndTest()).isTrue();
    }
    time.advance(Duration.ofSeconds(1));
    assertThat(activity.updateAndTest()).isFalse();
  }
}
