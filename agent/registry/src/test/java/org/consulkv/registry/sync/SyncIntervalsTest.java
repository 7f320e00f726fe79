package org.consulkv.registry.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

class SyncIntervalsTest {
  private static final int NODES = 10_000;

  private final SyncIntervals intervals = SyncIntervals.DEFAULT;
  private final SeededRandomSource random = new SeededRandomSource(1);

  @Test
  void boundsTheRateAtWhichALargeClusterRetries() {
    assertThat(mostPerSecond(() -> intervals.untilServerSync(NODES, random))).isLessThan(450);
    assertThat(mostPerSecond(() -> intervals.untilRetry(true, NODES, random))).isLessThan(450);
    assertThat(mostPerSecond(() -> intervals.untilRetry(false, NODES, random))).isLessThan(450);
  }

  private static long mostPerSecond(Supplier<Duration> pause) {
    return Collections.max(
        Stream.generate(pause)
            .limit(NODES)
            .collect(Collectors.groupingBy(Duration::toSeconds, Collectors.counting()))
            .values());
  }
}
