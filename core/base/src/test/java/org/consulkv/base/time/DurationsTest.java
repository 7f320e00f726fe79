package org.consulkv.base.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
  @ParameterizedTest
  @ValueSource(longs = {0, 1, -1, 999_999_999, -1_500_000_000, Long.MAX_VALUE})
  void agreesWithTheMethodsOfDuration(long nanos) {
    Duration duration = Duration.ofNanos(nanos);
    for (long number : new long[] {1, -1, 2, 7, 1 << 20}) {
      assertThat(Durations.multiply(duration, number)).isEqualTo(duration.multipliedBy(number));
      assertThat(Durations.divide(duration, number)).isEqualTo(duration.dividedBy(number));
    }
  }
}
