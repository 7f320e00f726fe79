package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class TombstoneReaperTest {
  private static final Duration TTL = Duration.ofMinutes(15);
  private static final Duration STEP = Duration.ofSeconds(30);

  private final VirtualTime time = new VirtualTime();
  private final List<Long> reaped = new ArrayList<>();
  private long index = 10;
  private final TombstoneReaper reaper =
      new TombstoneReaper(time, time, TTL, STEP, () -> index, reaped::add);

  @Test
  void reapsTombstonesBetweenTheirTtlAndOneIntervalLater() {
    reaper.start();
    time.advance(Duration.ofSeconds(1));
    index = 20; // something was deleted
    time.advance(TTL.minusSeconds(1));
    assertThat(reaped).containsExactly(10L);
    time.advance(STEP);
    assertThat(reaped).containsExactly(10L, 20L);
  }

  @Test
  void keepsTombstonesForTheirWholeTtlAfterARestart() {
    reaper.start();
    time.advance(TTL.minusSeconds(10));
    reaper.stop();
    reaper.start();
    index = 30;
    time.advance(TTL.minusSeconds(10));
    assertThat(reaped).isEmpty();
  }

  @Test
  void doesNothingAfterItWasStopped() {
    reaper.start();
    reaper.stop();
    time.advance(Duration.ofDays(1));
    assertThat(reaped).isEmpty();
    assertThat(time.pending()).isZero();
  }
}
