package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimeSliceTest {
  private static final long MILLI = 1_000_000;

  private final EmbeddedChannel loop = new EmbeddedChannel();

  @Test
  void growsWithOtherWorkAndShrinksWhenConnectionsOnlyWaitForEachOther() {
    loop.freezeTime();
    List<TimeSlice> slices = Stream.generate(TimeSlice::new).limit(20).toList();
    runRound(slices.subList(0, 1), 40);
    assertThat(slices.getFirst().nanos()).isEqualTo(20 * MILLI);
    for (int round = 0; round < 10; round++) {
      runRound(slices, 0);
    }
    assertThat(slices).allMatch(slice -> slice.nanos() == MILLI);
  }

  private void runRound(List<TimeSlice> slices, long otherWorkMillis) {
    for (TimeSlice slice : slices) {
      slice.scheduleNext(
          loop.eventLoop(), () -> loop.advanceTimeBy(slice.nanos(), TimeUnit.NANOSECONDS));
    }
    loop.advanceTimeBy(otherWorkMillis, TimeUnit.MILLISECONDS);
    loop.runPendingTasks();
  }
}
