package org.consulkv.faults.sampling;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimeSliceTest {
  private static final List<Integer> ITEMS = List.of(0, 1, 2, 3, 4, 5, 6, 7);

  private long nowNanos;

  @Test
  void changesNothingWithoutABudget() {
    var slice = new TimeSlice(Optional.empty(), 1, () -> nowNanos);

    assertThat(process(slice.each(ITEMS))).isEqualTo(ITEMS);
    assertThat(process(slice.repetitions(1, 8))).isEqualTo(ITEMS);
    assertThat(slice.cap(Duration.ofDays(1))).hasDays(1);
  }

  @Test
  void startsNoRepetitionAfterTheSliceExceptTheRequiredOnes() {
    assertThat(process(ofAnHour(1).repetitions(1, 8))).containsExactly(0, 1, 2);
    assertThat(process(ofAnHour(1).repetitions(5, 8))).hasSize(5);
    assertThat(process(ofAnHour(1).repetitions(1, 2))).hasSize(2);
  }

  @Test
  void theSeedChoosesTheSampleAndCanReachEveryItem() {
    assertThat(sample(1)).hasSize(3).isEqualTo(sample(1)).isNotEqualTo(sample(2));
    assertThat(LongStream.range(0, 100).mapToObj(seed -> sample(seed).getFirst()))
        .containsAll(ITEMS);
  }

  @Test
  void shortensOnlyWhatIsLongerThanTheSlice() {
    assertThat(ofAnHour(1).cap(Duration.ofMinutes(10))).hasMinutes(1);
    assertThat(ofAnHour(1).cap(Duration.ofSeconds(10))).hasSeconds(10);
  }

  private TimeSlice ofAnHour(long seed) {
    return new TimeSlice(Optional.of(Duration.ofHours(1)), seed, () -> nowNanos);
  }

  private List<Integer> sample(long seed) {
    return process(ofAnHour(seed).each(ITEMS));
  }

  /// Each item takes 25 seconds.
  private List<Integer> process(Iterable<Integer> items) {
    List<Integer> processed = new ArrayList<>();
    for (int item : items) {
      processed.add(item);
      nowNanos += Duration.ofSeconds(25).toNanos();
    }
    return processed;
  }
}
