package org.consulkv.server.engine.view;

import java.lang.ref.SoftReference;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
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
  private record Key(Subject<?> subject, long timeline, long permissions, long generation) {
    long bytes() {
      return ENTRY_BYTES + 2L * subject.resource().length();
    }
  }

  public ViewHistory(LongSupplier limitBytes) {
    entries = new BoundedCache<>(limitBytes);
  }

  /// Returns the view in the context's snapshot, or a later one.
  ///
  /// @throws ApiException if it has more than [View#MAX_ROWS]
  <E> View<E> view(Subject<E> subject, CurrentView.Latest.Found latest, ReadContext context) {
    Position position = latest.position();
    var key =
        new Key(subject, position.timeline(), position.permissions(), context.store().generation());
    Snapshot snapshot = context.snapshot();
    // Anybody can ask for names that do not exist, so they must not displace the histories.
    if (!latest.hasRows() && entries.peek(key) == null) {
      return View.of(
          subject, new View.Head(position, snapshot.restoreIndex(), false, false), List.of());
    }
    Entry<E> entry = entry(key);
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

    View<E> view = entry.advance(subject, subject::id, head, rows, snapshot.index());
    entries.put(key, entry, key.bytes() + view.overheadBytes());

    return view;
  }

  /// Returns some rows of a view, or of a later one, as a view with its own history. Client agents
  /// call it too. Use the result only to read rows and changes.
  ///
  /// @param rules a hash of the view's permissions and of all else that selects the rows
  /// @param id sorts like that of the subject; the changes name removed rows by it
  public <E> View<E> selection(
      View<E> whole, long rules, Function<E, Bytes> id, Supplier<List<E>> rows) {
    var position = new Position(whole.position().timeline(), rules, whole.index());
    var key = new Key(whole.subject(), position.timeline(), rules, 0);
    Entry<E> entry = entry(key);
    View<E> view = entry.atLeast(position, whole.index());
    if (view == null) {
      view =
          entry.advance(
              whole.subject(),
              id,
              new View.Head(
                  position,
                  whole.head().restoreIndex(),
                  whole.head().hidesRows(),
                  whole.head().belowThreshold()),
              rows.get(),
              whole.index());
      entries.put(key, entry, key.bytes() + view.overheadBytes());
    }
    return view;
  }

  @SuppressWarnings("unchecked") // equal subjects have the same type of rows
  private <E> Entry<E> entry(Key key) {
    return (Entry<E>) entries.computeIfAbsent(key, key.bytes(), _ -> new Entry<E>());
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

    synchronized View<E> advance(
        Subject<E> subject, Function<E, Bytes> id, View.Head head, List<E> rows, long index) {
      View<E> known = atLeast(head.position(), index);
      if (known != null) {
        return known;
      }
      if (revisions == null || !revisions.position().equals(head.position())) {
        revisions = new Revisions(subject, id, head.position(), rows, revisions);
      }
      stateIndex = index;
      View<E> view = new View<>(subject, head, rows, revisions);
      latest = new SoftReference<>(view);
      return view;
    }
  }
}
