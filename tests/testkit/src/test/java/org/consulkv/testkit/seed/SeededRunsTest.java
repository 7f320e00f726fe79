package org.consulkv.testkit.seed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeededRunsTest {
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "8, 3", "100, 10", "2000, 200"})
  void aSampleHasTheSmallestAndTheLargestRun(int runs, int count) {
    assertThat(SeededRuns.sampleOf(runs).toArray())
        .hasSize(count)
        .doesNotHaveDuplicates()
        .startsWith(0)
        .endsWith(runs - 1);
  }

  @Test
  void onlyNewSeedsDifferFromRunToRun() {
    assertThat(SeededRuns.offsetOf("new")).isNotEqualTo(SeededRuns.offsetOf("new"));
    assertThat(SeededRuns.offsetOf("sample")).isEqualTo(SeededRuns.offsetOf("all"));
    assertThat(SeededRuns.offsetOf("7")).isEqualTo(7);
  }

  @Test
  void rejectsAMisspelledSelection() {
    assertThatThrownBy(() -> SeededRuns.offsetOf("random")).hasMessageContaining("not random");
  }
}
