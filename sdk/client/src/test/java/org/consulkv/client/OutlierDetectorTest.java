package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.client.LoadBalancer.Options;
import org.junit.jupiter.api.Test;

/// Tests unanswered calls and trials. [InstanceSelectorTest] tests reported failures.
class OutlierDetectorTest {
  private static final List<String> ALL = List.of("a", "b", "c");

  private long nowNanos = -1_000_000_000;
  private OutlierDetector<String> detector = new OutlierDetector<>(Options.DEFAULT, () -> nowNanos);

  @Test
  void ejectsAnInstanceThatAnswersNoCallUntilItAnswersOne() {
    start("a", 3);
    assertThat(availableAfter(999)).isEqualTo(ALL);
    start("a", 30);
    assertThat(availableAfter(1)).containsExactly("b", "c");
    detector.succeeded("a");
    assertThat(availableAfter(0)).isEqualTo(ALL);
  }

  @Test
  void slowCallsEjectNothingIfTheyAreFewOrOthersAreAnswered() {
    start("a", 2);
    start("b", 10);
    detector.succeeded("b");
    assertThat(availableAfter(2000)).isEqualTo(ALL);
  }

  @Test
  void aHungInstanceGetsOneCallForEachEjection() {
    start("a", 3);
    assertThat(availableAfter(1000)).doesNotContain("a");
    for (int seconds : List.of(5, 10, 20, 40, 60, 60)) {
      assertThat(availableAfter(seconds * 1000 - 1)).doesNotContain("a");
      assertThat(availableAfter(1)).contains("a");
      start("a", 1);
    }
  }

  @Test
  void onlyTheSuccessOfATrialEndsAnEjectionForFailures() {
    start("a", 4);
    for (int i = 0; i < 3; i++) {
      detector.failed("a");
    }
    detector.succeeded("a");
    assertThat(availableAfter(4999)).doesNotContain("a");
    assertThat(availableAfter(1)).contains("a");
    start("a", 1);
    assertThat(availableAfter(0)).doesNotContain("a");
    detector.succeeded("a");
    assertThat(availableAfter(2000)).isEqualTo(ALL);
  }

  @Test
  void keepsAllIfAllAreSlow() {
    ALL.forEach(instance -> start(instance, 3));
    assertThat(availableAfter(1000)).isEqualTo(ALL);
  }

  @Test
  void aStallTimeOrLimitOfZeroIgnoresUnansweredCalls() {
    for (Options options :
        List.of(
            Options.DEFAULT.withStallTime(Duration.ZERO), Options.DEFAULT.withFailureLimit(0))) {
      detector = new OutlierDetector<>(options, () -> nowNanos);
      start("a", 3);
      assertThat(availableAfter(2000)).isEqualTo(ALL);
    }
  }

  private void start(String instance, int calls) {
    availableAfter(0);
    for (int i = 0; i < calls; i++) {
      detector.started(instance);
    }
  }

  private List<String> availableAfter(int millis) {
    nowNanos += Duration.ofMillis(millis).toNanos();
    return detector.available(ALL, instance -> instance);
  }
}
