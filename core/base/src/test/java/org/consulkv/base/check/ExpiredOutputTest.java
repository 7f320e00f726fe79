package org.consulkv.base.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiredOutputTest {
  @Test
  void keepsTheLastOutputButIsNeverALossOfPresence() {
    for (String last :
        List.of("", "exited with 137", PresenceOutput.LOST, "TTL expired " + PresenceOutput.LOST)) {
      assertThat(ExpiredOutput.after(last))
          .startsWith("TTL expired")
          .contains(last)
          .doesNotEndWith(PresenceOutput.LOST);
    }
  }

  @Test
  void anExpiryDuringTheStartIsAFailure() {
    assertThat(StartingOutput.matches(ExpiredOutput.after(StartingOutput.TEXT))).isFalse();
  }

  @Test
  void doesNotGrowWhenItExpiresAgain() {
    for (String last : List.of("", "at work", PresenceOutput.LOST)) {
      String first = ExpiredOutput.after(last);
      assertThat(ExpiredOutput.after(first)).isEqualTo(first);
    }
  }
}
