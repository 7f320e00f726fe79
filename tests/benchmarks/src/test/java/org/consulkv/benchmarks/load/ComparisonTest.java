package org.consulkv.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.DoubleStream;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  @Test
  void aLowerRateIsWorse() {
    assertThat(isWorse(rates(100, 100, 100), rates(90, 91, 92))).isTrue();
    assertThat(isWorse(rates(90, 91, 92), rates(100, 100, 100))).isFalse();
  }

  @Test
  void aLongerTimeIsWorse() {
    assertThat(isWorse(times(90, 91, 92), times(100, 100, 100))).isTrue();
    assertThat(isWorse(times(100, 100, 100), times(90, 91, 92))).isFalse();
  }

  @Test
  void findsALossWhileTheSpeedOfTheMachineChanges() {
    assertThat(isWorse(times(100, 200, 400), times(105, 212, 420))).isTrue();
  }

  @Test
  void acceptsALossWithinTheSpreadOfTheRounds() {
    assertThat(isWorse(times(100, 100, 100), times(98, 108, 112))).isFalse();
  }

  @Test
  void acceptsASmallLossEvenIfAllRoundsAgree() {
    assertThat(isWorse(times(100, 100, 100), times(102, 102, 102))).isFalse();
  }

  @Test
  void aRoundWithoutAnyResponseIsWorse() {
    assertThat(isWorse(rates(100, 100, 100), rates(100, 0, 100))).isTrue();
  }

  @Test
  void printsTheMedianLossAndTheNoise() {
    assertThat(Comparison.of("put", times(100, 100), times(124, 120)).tableRow())
        .isEqualTo("| put | +22.0 % | 4.0 % | **worse** |");
  }

  private static boolean isWorse(List<Measurement> earlier, List<Measurement> current) {
    return Comparison.of("row", earlier, current).isWorse();
  }

  private static List<Measurement> rates(double... rounds) {
    return DoubleStream.of(rounds).mapToObj(rate -> new Measurement(rate, true, "")).toList();
  }

  private static List<Measurement> times(double... rounds) {
    return DoubleStream.of(rounds).mapToObj(time -> new Measurement(time, false, "")).toList();
  }
}
