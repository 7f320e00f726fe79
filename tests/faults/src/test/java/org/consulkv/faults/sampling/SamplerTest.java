package org.consulkv.faults.sampling;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SamplerTest {
  private static final List<TestCase> CASES =
      Stream.of("A#a:1", "A#a:2", "A#a:10", "A#b", "AB#a", "AB#b", "C#a")
          .map(name -> new TestCase(name, "", name))
          .toList();

  private final List<String> report = new ArrayList<>();
  private long nowNanos;

  @Test
  void theOrderDependsOnlyOnTheSeed() {
    assertThat(Sampler.order(CASES, 1))
        .isEqualTo(Sampler.order(CASES.reversed(), 1))
        .isNotEqualTo(Sampler.order(CASES, 2))
        .containsExactlyInAnyOrderElementsOf(CASES);
  }

  @Test
  void everyCaseComesFirstWithSomeSeed() {
    assertThat(LongStream.range(0, 100).mapToObj(seed -> Sampler.order(CASES, seed).getFirst()))
        .containsAll(CASES);
  }

  @Test
  void reachesEveryClassBeforeItRepeatsOne() {
    for (long seed = 0; seed < 100; seed++) {
      List<String> classes = Sampler.order(CASES, seed).stream().map(TestCase::className).toList();

      assertThat(classes.subList(0, 3)).containsExactlyInAnyOrder("A", "AB", "C");
      assertThat(classes.subList(3, 5)).containsExactlyInAnyOrder("A", "AB");
    }
  }

  @Test
  void continuesAfterAFailureAndStartsNoCaseAfterTheBudget() {
    assertThat(failing("A#a:2").run(CASES, Optional.of(Duration.ofMinutes(5)), "run")).isFalse();

    assertThat(report)
        .containsExactly(
            "passed  120 s  A#a:1",
            "FAILED  120 s  A#a:2",
            "    lost write",
            "passed  120 s  A#a:10",
            "3 cases run, 1 failed, 4 not sampled; 1 of 3 classes; 6 min",
            "replay: run --only 'A#a:2'");
  }

  @Test
  void runsAllCasesWithoutABudget() {
    assertThat(failing("none").run(CASES, Optional.empty(), "run")).isTrue();

    assertThat(report.getLast()).startsWith("7 cases run, 0 failed, 0 not sampled; 3 of 3 classes");
  }

  @Test
  void selectsAClassAMethodOrOneInvocation() {
    assertThat(selected("A")).containsExactly("A#a:1", "A#a:2", "A#a:10", "A#b");
    assertThat(selected("A#a")).containsExactly("A#a:1", "A#a:2", "A#a:10");
    assertThat(selected("A#a:1")).containsExactly("A#a:1");
  }

  private static Stream<String> selected(String selector) {
    return CASES.stream().filter(one -> one.matches(selector)).map(TestCase::name);
  }

  /// Each case takes two minutes.
  private Sampler failing(String name) {
    return new Sampler(
        one -> {
          nowNanos += Duration.ofMinutes(2).toNanos();
          return one.name().equals(name) ? Optional.of("lost write") : Optional.empty();
        },
        () -> nowNanos,
        report::add);
  }
}
