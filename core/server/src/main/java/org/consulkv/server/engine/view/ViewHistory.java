package org.consulkv.server.engine.view;

import java.lang.ref.SoftReference;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Indexed;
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
    static Key of(Subject<?> subject, Position position, ReadContext context) {
      return new Key(
          subject, position.timeline(), position.permissions(), context.store().generation());
    }

    long bytes() {
      return ENTRY_BYTES + HeapSize.of(subject);
    }
  }

  public ViewHistory(LongSupplier limitBytes) {
    entries = new BoundedCache<>(limitBytes);
  }

  /// Returns the digest of the view in the context's snapshot, usually without visiting its rows.
  long digest(RowSubject<?> subject, ReadContext context) {
    Position position = subject.position(context).value();
    Entry<?> entry = entries.get(Key.of(subject, position, context));
    Revisions known = entry == null ? null : entry.revisions;
    return known != null && known.position().equals(position)
        ? known.digest()
        : view(subject, context, View.MAX_ROWS).head().digest();
  }

  /// Returns the view in the context's snapshot, or a later one.
  ///
  /// @throws ApiException if it has more rows than the limit
  <E> View<E> view(RowSubject<E> subject, ReadContext context, int maxRows) {
    Indexed<Position> latest = subject.position(context);
    Position position = latest.value();
    Key key = Key.of(subject, position, context);
    Snapshot snapshot = context.snapshot();
    // Anybody can ask for names that do not exist, so they must not displace the histories.
    if (latest.index() == 0 && entries.peek(key) == null) {
      return View.of(
          subject, new View.Head(position, snapshot.restoreIndex(), false, false), List.of());
    }
    Entry<E> entry = entry(key);
    View<E> known = entry.atLeast(position, snapshot.index());
    if (known != null && known.rows().size() <= maxRows) {
      snapshot.visit(known.rows().size()); // large views pause between two answers
      return known;
    }
    List<E> all = subject.rows(context);
    List<E> rows =
        context.isRestricted()
            ? ResultFilter.readable(context.authorizer(), all, subject::mayRead)
            : all;
    if (rows.size() > maxRows) {
      throw ApiException.refused(
          "cannot follow the changes of more than " + maxRows + " instances or keys");
    }

    var head =
        new View.Head(
            position,
            snapshot.restoreIndex(),
            rows.size() < all.size(),
            subject.isBelowThreshold(context, all));

    View<E> view =
        entry.advance(
            subject, subject::id, row -> subject.hash(row, snapshot), head, rows, snapshot.index());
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
    if (entry(key).isReplacedBy(whole.head())) {
      entries.remove(key);
    }
    Entry<E> entry = entry(key);
    View<E> view = entry.atLeast(position, whole.index());
    if (view == null) {
      View.Head head = whole.head().with(position, whole.head().digest());
      view = entry.advance(whole.subject(), id, null, head, rows.get(), whole.index());
      entries.put(key, entry, key.bytes() + view.overheadBytes());
    }
    return view;
  }

  @SuppressWarnings("unchecked") // equal subjects have the same type of rows
  private <E> Entry<E> entry(Key key) {
    return (Entry<E>) entries.computeIfAbsent(key, key.bytes(), _ -> new Entry<E>());
  }

  private static final class Entry<E> {
    private volatile @Nullable Revisions revisions;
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

    /// Whether a selection is from other rows at the same index, as before the repair of a server.
    synchronized boolean isReplacedBy(View.Head whole) {
      View<E> view = latest.get();
      return view != null
          && view.index() == whole.position().index()
          && view.head().digest() != whole.digest();
    }

    /// @param hash null to keep the digest of the head
    synchronized View<E> advance(
        Subject<E> subject,
        Function<E, Bytes> id,
        @Nullable ToIntFunction<E> hash,
        View.Head head,
        List<E> rows,
        long index) {
      View<E> known = atLeast(head.position(), index);
      if (known != null) {
        return known;
      }
      if (revisions == null || !revisions.position().equals(head.position())) {
        revisions = new Revisions(subject, id, hash, head, rows, revisions);
      }
      stateIndex = index;

      View.Head whole = head.with(head.position(), revisions.digest());
      View<E> view = new View<>(subject, whole, rows, revisions);
      latest = new SoftReference<>(view);
      return view;
    }
  }
}
