package org.consulkv.server.engine.blocking;

import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// A query that can be evaluated repeatedly. Implement it as a record: equal queries are evaluated
/// once and share the result, so everything that affects the result, such as the caller's
/// permissions or the format of the body, must be a component.
///
/// @param <R> type of the result, which all waiters share: it must be immutable
public interface BlockingQuery<R> {
  /// Reads the snapshot and adds everything that it reads to the watches. Called on any thread;
  /// must not block.
  Indexed<R> evaluate(Snapshot snapshot, WatchSet watches);

  /// Returns an object that is cheaper to get than the result, and stays the same as long as the
  /// result does. Null if there is none.
  default @Nullable Object version(Snapshot snapshot) {
    return null;
  }
}
