package org.consulkv.checks.schedule;

import java.util.Optional;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;

/// Counts results in a row and decides which of them change a check's status. The first result
/// after the registration always does.
///
/// Threading: guarded by the lock of its check.
final class Thresholds {
  private final int beforePassing;
  private final int beforeWarning;
  private final int beforeCritical;
  private int successes;
  private int failures;

  Thresholds(CheckDefinition check) {
    beforePassing = check.successBeforePassing();
    beforeCritical = check.failuresBeforeCritical();
    int warning = check.failuresBeforeWarning();
    beforeWarning = warning == 0 ? beforeCritical : warning;
    successes = beforePassing;
    failures = beforeCritical;
  }

  /// Continues from a status that another agent has established, so that the first result needs to
  /// reach the thresholds too.
  void resume(CheckStatus status) {
    successes = status == CheckStatus.PASSING ? beforePassing : 0;
    failures = status == CheckStatus.CRITICAL ? beforeCritical : 0;
    if (status == CheckStatus.WARNING && beforeWarning < beforeCritical) {
      // It may stand for failures, which must add up although the check keeps moving.
      failures = beforeCritical - 1;
    }
  }

  /// Returns the status after this result; empty if it does not change.
  Optional<CheckStatus> on(CheckStatus result) {
    if (result != CheckStatus.CRITICAL) {
      failures = 0;
      successes = saturated(successes);
      return successes >= beforePassing ? Optional.of(result) : Optional.empty();
    }
    successes = 0;
    failures = saturated(failures);
    if (failures >= beforeCritical) {
      return Optional.of(CheckStatus.CRITICAL);
    }
    return failures >= beforeWarning ? Optional.of(CheckStatus.WARNING) : Optional.empty();
  }

  private static int saturated(int count) {
    return count == Integer.MAX_VALUE ? count : count + 1;
  }
}
