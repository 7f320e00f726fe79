package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.consulkv.client.LoadBalancer.Options;
import org.junit.jupiter.api.Test;

/// Tests unanswered calls, trials and the limit of ejections. [InstanceSelectorTest] tests reported
/// failures.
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

  @Test
  void aFaultOfAllInstancesLeavesAtLeastHalfOfThemAfterAnyNumberOfCalls() {
    for (int size = 1; size <= 9; size++) {
      List<String> all = IntStream.range(0, size).mapToObj(Integer::toString).toList();
      detector = new OutlierDetector<>(Options.DEFAULT, () -> nowNanos);
      for (int call = 0; call < 200; call++) {
        List<String> available = detector.available(all, instance -> instance);
        assertThat(2 * available.size())
            .as("twice the instances left of %d after %d calls", size, call)
            .isGreaterThanOrEqualTo(size);
        String chosen = available.get(call % available.size());
        detector.started(chosen);
        detector.failed(chosen);
        nowNanos += Duration.ofMillis(100).toNanos();
      }
    }
  }

  @Test
  void anInstanceBeyondTheLimitIsEjectedWhenAnotherReturns() {
    detector = new OutlierDetector<>(Options.DEFAULT.withMaxEjectionPercent(33), () -> nowNanos);
    start("b", 3);
    assertThat(availableAfter(1000)).containsExactly("a", "c");
    fail("a");
    assertThat(availableAfter(0)).containsExactly("a", "c");
    detector.succeeded("b");
    assertThat(availableAfter(0)).containsExactly("b", "c");
  }

  @Test
  void aSuccessClearsTheFailuresOfAnInstanceBeyondTheLimit() {
    detector = new OutlierDetector<>(Options.DEFAULT.withMaxEjectionPercent(33), () -> nowNanos);
    fail("b");
    availableAfter(1000);
    fail("a");
    detector.succeeded("a");
    assertThat(availableAfter(4000)).isEqualTo(ALL);
  }

  @Test
  void theLimitAlsoHoldsWhenInstancesLeave() {
    List<String> four = List.of("a", "b", "c", "d");
    detector.available(four, instance -> instance);
    for (int i = 0; i < 3; i++) {
      detector.failed("a");
      detector.failed("b");
    }
    assertThat(detector.available(four, instance -> instance)).containsExactly("c", "d");
    List<String> six = List.of("a", "b", "c", "d", "e", "f");
    detector.available(six, instance -> instance);
    for (int i = 0; i < 3; i++) {
      detector.failed("c");
    }
    assertThat(detector.available(six, instance -> instance)).hasSize(3);
    assertThat(detector.available(four, instance -> instance)).hasSize(2);
  }

  @Test
  void thePercentageIsRoundedUpWhileTheOthersWork() {
    Map.of(1, 2, 33, 2, 50, 1, 100, 1)
        .forEach((percent, left) -> {
          Options options = Options.DEFAULT.withMaxEjectionPercent(percent);
          detector = new OutlierDetector<>(options.withZone("other"), () -> nowNanos);
          fail("a");
          fail("b");
          assertThat(availableAfter(0)).as("%d percent", percent).hasSize(left);
        });
  }

  private void fail(String instance) {
    availableAfter(0);
    for (int i = 0; i < 3; i++) {
      detector.failed(instance);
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
