package org.consulkv.server.engine.view;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.Snapshot;

/// Marks an [Operation] as cacheable: agents keep its last result as a view. The operation must be
/// a query, and must be declared as a remote operation. An agent follows a [Read] with blocking
/// queries, and runs any other query again when a reader needs a newer result.
///
/// @param <R> the result of the operation
public non-sealed interface ResultSubject<R, E> extends Subject<E> {
  /// @param head has no verdict of a health threshold
  View<E> toView(View.Head head, R result);

  /// The reverse of [#toView].
  R toResult(View<E> view);

  /// An operation whose view has its result as the only row.
  interface Whole<R> extends ResultSubject<R, R> {
    @Override
    default View<R> toView(View.Head head, R result) {
      return View.of(this, head, List.of(result));
    }

    @Override
    default R toResult(View<R> view) {
      return view.rows().getFirst();
    }
  }

  /// A read that agents answer with the whole result that they have cached.
  interface CachedRead<T> extends Whole<T>, ViewRead<T, T> {
    @Override
    default Optional<Subject<T>> subject() {
      return Optional.of(this);
    }

    @Override
    default T select(View<T> view, Snapshot meter, ViewHistory history) {
      return toResult(view);
    }
  }
}
