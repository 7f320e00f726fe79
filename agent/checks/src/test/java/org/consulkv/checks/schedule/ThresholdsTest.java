package org.consulkv.checks.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.checks.result.CheckStatus.CRITICAL;
import static org.consulkv.checks.result.CheckStatus.PASSING;
import static org.consulkv.checks.result.CheckStatus.WARNING;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.result.CheckStatus;
import org.junit.jupiter.api.Test;

class ThresholdsTest {
  private static List<Optional<CheckStatus>> after(
      int passing, int warning, int critical, CheckStatus... results) {
    Thresholds thresholds =
        new Thresholds(new CheckDefinitionBuilder().thresholds(passing, warning, critical).build());
    return Stream.of(results).map(thresholds::on).toList();
  }

  private static Optional<CheckStatus> is(CheckStatus status) {
    return Optional.of(status);
  }

  private static Optional<CheckStatus> stays() {
    return Optional.empty();
  }

  @Test
  void changesTheStatusAtOnceWithoutThresholds() {
    assertThat(after(0, 0, 0, PASSING, CRITICAL, WARNING, PASSING))
        .containsExactly(is(PASSING), is(CRITICAL), is(WARNING), is(PASSING));
  }

  @Test
  void changesTheStatusAfterTheFirstResult() {
    for (CheckStatus first : CheckStatus.values()) {
      assertThat(after(3, 2, 3, first)).containsExactly(is(first));
    }
  }

  @Test
  void becomesPassingAfterEnoughSuccesses() {
    assertThat(after(3, 0, 0, CRITICAL, PASSING, PASSING, PASSING, PASSING))
        .containsExactly(is(CRITICAL), stays(), stays(), is(PASSING), is(PASSING));
  }

  @Test
  void becomesCriticalAfterEnoughFailures() {
    assertThat(after(0, 0, 2, PASSING, CRITICAL, PASSING, CRITICAL, CRITICAL))
        .containsExactly(is(PASSING), stays(), is(PASSING), stays(), is(CRITICAL));
  }

  @Test
  void becomesWarningBeforeCritical() {
    assertThat(after(0, 1, 3, PASSING, CRITICAL, CRITICAL, CRITICAL))
        .containsExactly(is(PASSING), is(WARNING), is(WARNING), is(CRITICAL));
  }

  @Test
  void restartsTheCountAfterTheOppositeResult() {
    assertThat(after(2, 0, 2, PASSING, CRITICAL, PASSING, CRITICAL, PASSING, PASSING))
        .containsExactly(is(PASSING), stays(), stays(), stays(), stays(), is(PASSING));
  }

  @Test
  void appliesToTheFirstResultOfACheckThatHasMoved() {
    var thresholds = new Thresholds(new CheckDefinitionBuilder().thresholds(2, 0, 2).build());

    thresholds.resume(PASSING);
    assertThat(thresholds.on(CRITICAL)).isEmpty();
    thresholds.resume(CRITICAL);
    assertThat(thresholds.on(PASSING)).isEmpty();
  }

  @Test
  void turnsCriticalAtTheNextFailureAfterResumingWithAWarningThatMayStandForFailures() {
    var thresholds = new Thresholds(new CheckDefinitionBuilder().thresholds(0, 1, 3).build());
    thresholds.resume(WARNING);
    assertThat(thresholds.on(CRITICAL)).contains(CRITICAL);
  }
}
