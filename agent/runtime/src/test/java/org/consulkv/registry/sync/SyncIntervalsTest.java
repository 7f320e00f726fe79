package org.consulkv.registry.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

class SyncIntervalsTest {
  private static final int NODES = 10_000;

  private final SyncIntervals intervals = SyncIntervals.DEFAULT;
  private final SeededRandomSource random = new SeededRandomSource(1);

  @Test
  void boundsTheRateAtWhichALargeClusterRetries() {
    Backoff backoff = intervals.backoff(() -> NODES, random);
    assertThat(mostPerSecond(() -> backoff.pause(1))).isLessThan(450);
    assertThat(mostPerSecond(() -> backoff.pause(100))).isLessThan(450);
    assertThat(mostPerSecond(() -> intervals.untilRefusedRetry(1, NODES, random))).isLessThan(150);
  }

  private static long mostPerSecond(Supplier<Duration> pause) {
    return Collections.max(
        Stream.generate(pause)
            .limit(NODES)
            .collect(Collectors.groupingBy(Duration::toSeconds, Collectors.counting()))
            .values());
  }
}
