package org.consulkv.limits.rate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class LogThrottleTest {
  private final VirtualTime time = new VirtualTime();
  private final List<Long> reports = new ArrayList<>();
  private final LogThrottle throttle =
      new LogThrottle(3, Duration.ofSeconds(2), time::nanos, time, reports::add);

  private long admittedOf(int lines) {
    return IntStream.range(0, lines).filter(_ -> throttle.tryAcquire()).count();
  }

  @Test
  void reportsEachSuppressedLineOnce() {
    assertThat(admittedOf(10)).isEqualTo(3);
    time.advance(LogThrottle.REPORT_DELAY);
    assertThat(admittedOf(10)).isEqualTo(2);
    time.advance(Duration.ofHours(1));
    assertThat(reports).containsExactly(7L, 8L);
  }
}
