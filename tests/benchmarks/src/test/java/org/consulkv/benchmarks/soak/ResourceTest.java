package org.consulkv.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResourceTest {
  @Test
  void aCacheThatFillsInTheFirstHalfIsFlat() {
    assertThat(Resource.HEAP.isFlat(samples(minute -> 20 + Math.min(minute, 20)))).isTrue();
  }

  @Test
  void aLeakOfAQuarterMebibyteAMinuteIsNotFlat() {
    assertThat(Resource.HEAP.isFlat(samples(minute -> 30 + minute / 4.0))).isFalse();
  }

  @Test
  void aSawtoothOnTheDiskIsFlatUnlessItsPeaksOrLowPointsRise() {
    assertThat(Resource.DISK.isFlat(samples(minute -> 10 * (minute % 9)))).isTrue();
    assertThat(Resource.DISK.isFlat(samples(minute -> minute * (minute % 9)))).isFalse();
    assertThat(Resource.DISK.isFlat(samples(minute -> minute % 9 == 8 ? 90 : minute))).isFalse();
  }

  @Test
  void aPeakOnTheDiskMayBeAsHighAsThatOfAnyEarlierStorm() {
    assertThat(Resource.DISK.isFlat(samples(minute -> minute % 30 == 7 ? 90 : 10))).isTrue();
  }

  private static List<Double> samples(IntToDoubleFunction ofMinute) {
    return IntStream.range(0, 45).mapToDouble(ofMinute).boxed().toList();
  }
}
