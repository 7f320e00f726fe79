package org.consulkv.ports.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void doublesUpToItsLimitWithoutOverflow() {
    assertThat(List.of(1, 2, 5, 6, 64, Integer.MAX_VALUE))
        .map(failures -> Backoff.DEFAULT.pause(failures).toSeconds())
        .containsExactly(1L, 2L, 16L, 16L, 16L, 16L);
  }
}
