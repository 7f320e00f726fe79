package org.consulkv.server.engine.view;

import java.lang.ref.SoftReference;
import java.util.List;
import java.util.function.LongSupplier;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Snapshot;
import org.jspecify.annotations.Nullable;

/// Remembers on a server how the latest view of each subject differs from its predecessors. All
/// callers with equal permissions get the same object for one index, and so share its encodings.
///
/// Threading: thread-safe; each entry is guarded by its own lock.
public final class ViewHistory {
  private static final int ENTRY_BYTES = 512;

  private final BoundedCache<Key, Entry<?>> entries;

  /// @param generation see [Store#generation]
  private record Key(Subject<?> subject, long timeline, long permissions, long generation) {}

  public ViewHistory(LongSupplier limitBytes) {
    entries = new BoundedCache<>(limitBytes);
  }

  /// Returns the view in the context's snapshot, or a later one.
  ///
  /// @throws ApiException if it has more than [View#MAX_ROWS]
  <E> View<E> view(Subject<E> subject, Position position, ReadContext context) {
    var key =
        new Key(subject, position.timeline(), position.permissions(), context.store().generation());
    long keyBytes = ENTRY_BYTES + 2L * subject.resource().length();
    @SuppressWarnings("unchecked") // equal subjects have the same type of rows
    var entry = (Entry<E>) entries.computeIfAbsent(key, keyBytes, _ -> new Entry<E>());
    Snapshot snapshot = context.snapshot();
    View<E> known = entry.atLeast(position, snapshot.index());
    if (known != null) {
      snapshot.visit(known.rows().size()); // large views pause between two answers
      return known;
    }
    List<E> all = subject.rows(snapshot);
    List<E> rows =
        context.isRestricted()
            ? ResultFilter.readable(context.authorizer(), all, subject::mayRead)
            : all;
    if (rows.size() > View.MAX_ROWS) {
      throw ApiException.refused(
          "cannot follow the changes of more than " + View.MAX_ROWS + " instances or keys");
    }
    var head =
        new View.Head(
            position,
            snapshot.restoreIndex(),
            rows.size() < all.size(),
            subject.isBelowThreshold(context, all));
    View<E> view = entry.advance(subject, head, rows, snapshot.index());
    entries.put(key, entry, keyBytes + view.overheadBytes());
    return view;
  }

  private static final class Entry<E> {
    private @Nullable Revisions revisions;
    private long stateIndex;

    /// No budget counts the rows, which the state may have replaced, or their encodings.
    private SoftReference<@Nullable View<E>> latest = new SoftReference<>(null);

    /// An evaluation may be overtaken by one of a later state. It then uses that view, because no
    /// subscriber could continue from one that is missing in the history.
    synchronized @Nullable View<E> atLeast(Position position, long index) {
      View<E> view = latest.get();
      return view != null && (view.position().equals(position) || stateIndex >= index)
          ? view
          : null;
    }

    synchronized View<E> advance(Subject<E> subject, View.Head head, List<E> rows, long index) {
      View<E> known = atLeast(head.position(), index);
      if (known != null) {
        return known;
      }
      if (revisions == null || !revisions.position().equals(head.position())) {
        revisions = new Revisions(subject, head.position(), rows, revisions);
      }
      stateIndex = index;
      View<E> view = new View<>(subject, head, rows, revisions);
      latest = new SoftReference<>(view);
      return view;
    }
  }
}
