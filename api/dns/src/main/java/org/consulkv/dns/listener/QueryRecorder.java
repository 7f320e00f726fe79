package org.consulkv.dns.listener;

/// Receives answered queries, for metrics.
///
/// Threading: called on all event loops; must not block.
@FunctionalInterface
public interface QueryRecorder {
  /// @param reverse whether the query has the type PTR
  void answered(boolean reverse, long startNanos, long endNanos);
}
