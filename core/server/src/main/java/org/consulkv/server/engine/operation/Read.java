package org.consulkv.server.engine.operation;

import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.jspecify.annotations.Nullable;

/// An operation that is a function of a snapshot. Any server can run it, also as a blocking query.
///
/// Equal reads of callers with equal permissions are evaluated once, so everything that affects the
/// result must be a component of the record. The permission is checked when the read starts, and
/// when the caller's permissions change; one that depends on stored data belongs in [#filter].
///
/// @param <T> the result, which callers share: it must be immutable
public non-sealed interface Read<T> extends Operation {
  @Override
  default boolean isQuery() {
    return true;
  }

  /// Reads the snapshot, and adds everything that it reads to the watches. Called on any thread;
  /// must not block.
  Indexed<T> evaluate(ReadContext context);

  /// Whether the position from which the read continues belongs to this state; true if it has none.
  /// If not, this server is behind, or the position is from another cluster. The read then passes
  /// the barrier although it may be stale, which rules out the first, and does not wait, because
  /// its index is from that cluster too.
  default boolean continuesIn(Snapshot snapshot) {
    return true;
  }

  /// Whether it reads former values of keys. It then gets [ReadContext#pastAccess], and only
  /// callers for which that is equal share its result.
  default boolean readsPast() {
    return false;
  }

  /// Removes what a caller may not read.
  ResultFilter<T> filter();

  /// Returns an object that is cheaper to get than the result, and stays the same as long as the
  /// result does. Null if there is none; otherwise encoded responses are cached.
  default @Nullable Object version(Snapshot snapshot) {
    return null;
  }
}
