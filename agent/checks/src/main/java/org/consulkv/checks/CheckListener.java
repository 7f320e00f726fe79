package org.consulkv.checks;

/// Receives the results of checks.
///
/// Threading: called from any thread, including event loops and callers of
/// [CheckRunners#heartbeat], without a lock of the runners. It must not block. The results of one
/// check arrive in order. A result may still arrive after its check was stopped or replaced, so
/// listeners must compare the definition with the current one.
@FunctionalInterface
public interface CheckListener {
  /// Called after each run with a status that passed the thresholds, even if it did not change. The
  /// output does not exceed its limit.
  ///
  /// @param check the same object that was passed to [CheckRunners#start]
  void report(CheckDefinition check, CheckStatus status, String output);
}
