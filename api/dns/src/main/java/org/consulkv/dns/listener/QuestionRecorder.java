package org.consulkv.dns.listener;

/// Receives answered questions, for metrics.
///
/// Threading: called on all event loops; must not block.
@FunctionalInterface
public interface QuestionRecorder {
  /// @param reverse whether the question has the type PTR
  void answered(boolean reverse, long startNanos, long endNanos);
}
