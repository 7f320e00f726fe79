package org.consulkv.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private final Verdict verdict = new Verdict();

  @Test
  void passesAFlatHeap() {
    verdict.judge("client", List.of(Resource.HEAP), heaps(10, 20, 20, 20));

    assertThat(verdict.passed()).isTrue();
    assertThat(verdict.text())
        .contains("| client | heap, MiB | 10.0 | 20.0 | 20.0 | 20.0 | flat |");
  }

  @Test
  void namesTheClassesOfAHeapThatGrows() {
    verdict.judge("client", List.of(Resource.HEAP), heaps(10, 20, 30, 40));

    assertThat(verdict.passed()).isFalse();
    assertThat(verdict.text()).contains("+10 objects  example.Leak").doesNotContain("String");
  }

  @Test
  void failsWithoutASampleForEachQuarter() {
    verdict.judge("client", List.of(Resource.HEAP), heaps(10, 10, 10));

    assertThat(verdict.passed()).isFalse();
  }

  private static List<Sample> heaps(int... mebibytes) {
    return IntStream.of(mebibytes).mapToObj(VerdictTest::heap).toList();
  }

  private static Sample heap(int mebibytes) {
    String histogram =
        "   1:   "
            + mebibytes
            + "   "
            + (mebibytes << 20)
            + "  example.Leak\n"
            + "   2:   100   2400  java.lang.String (java.base@25)\n";
    return new Sample(Map.of(Resource.HEAP, (double) mebibytes), 0, Duration.ZERO, histogram);
  }
}
