package org.consulkv.checks.schedule;

import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;

/// Receives the results of checks.
///
/// Threading: called from any thread, including event loops and callers of
/// `CheckRunners.heartbeat`, without a lock of the runners. It must not block. The results of one
/// check arrive in order. A result may still arrive after its check was stopped or replaced, so
/// listeners must compare the definition with the current one.
@FunctionalInterface
public interface CheckListener {
  /// Called after each run with a status that passed the thresholds, even if it did not change. The
  /// output does not exceed its limit.
  ///
  /// @param check the same object that was passed to `CheckRunners.start`
  void report(CheckDefinition check, CheckStatus status, String output);

  /// Called in place of [#report] after a failure in the grace period. The check keeps its status.
  /// A listener whose checks can start with another status than the initial one must override this.
  default void reportInGracePeriod(CheckDefinition check, String output) {
    report(check, check.initialStatus(), output);
  }
}
