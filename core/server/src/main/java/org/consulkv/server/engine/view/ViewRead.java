package org.consulkv.server.engine.view;

import java.util.Optional;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.state.Snapshot;

/// A read that a client agent can answer from a [View], with the result that a server would give.
/// It must need no permission besides that of the subject.
public interface ViewRead<E, T> extends Read<T> {
  /// The rows that the result depends on; empty if this request depends on more.
  Optional<Subject<E>> subject();

  /// Computes the result. Called on any thread; must not block.
  ///
  /// @param meter has no rows; counts additional work
  /// @param history that of this agent, for [ViewHistory#selection]
  T select(View<E> view, Snapshot meter, ViewHistory history);

  /// Whether the response says that permissions may have removed something.
  default boolean isFiltered(View<E> view) {
    return view.head().hidesRows();
  }

  /// Whether [#select] ignores failing checks, because of a health threshold.
  default boolean isBelowThreshold(View<E> view) {
    return view.head().belowThreshold();
  }

  /// The number that a blocking query compares with the index that it has seen.
  default long blockingIndex(View<E> view) {
    return view.index();
  }

  /// Whether the stale view suffices, whose rows may differ from those at its position.
  default boolean acceptsLastKnown() {
    return true;
  }
}
