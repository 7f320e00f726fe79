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

/// Remembers how the latest view of each subject differs from its predecessors, so that a server
/// can send a subscriber the changed rows instead of all rows (ADR 0660). A subject is a set of
/// rows, such as the instances of a service; a [View] has those that a caller may read at one
/// index.
///
/// The server keeps nothing per subscriber. A subscriber sends the [Position] and the digest of its
/// view. If those match a recent predecessor in the [Revisions], it gets the changes; otherwise it
/// gets all rows. Callers with equal permissions share one view object, and so its encodings.
///
/// **States of an entry.** There is one entry for each subject, timeline, set of permissions and
/// generation of the store.
///
/// - _Absent or empty:_ the next evaluation reads the rows and starts a history without
///   predecessors. Eviction from the bounded cache returns any entry to this state.
/// - _Current:_ it has the latest view and its revisions. An evaluation at the same position, or of
///   an older snapshot, gets that view. A later one reads the rows, and records the difference as
///   one more step of the history.
/// - _Revisions only:_ the garbage collector has cleared the softly referenced view. The next
///   evaluation reads the rows again, and continues the history unless its position is older.
///
/// **Invariants.**
///
/// - The steps of an entry form one chain, in the order of their indexes. An entry advances under
///   its lock, and an evaluation that was overtaken uses the later view instead of adding its own.
/// - In the entries of [#view], equal positions mean equal rows. [RowSubject#head] promises that
///   within a timeline. A repair can change rows without changing an index, but it changes the
///   generation, and so starts new entries. A [#selection] has no generation. It compares digests,
///   and is dropped by [#clear].
///
/// **Why the changes are right.** A step compares the ids and revisions of two complete views, so
/// it does not matter how many writes lay between them. This requires that a row gets a new
/// revision whenever it changes. The digest detects a subscriber whose rows came from a diverged
/// server. Losing an entry or a step only costs a transfer of all rows.
///
/// **Memory.** Old steps serve only subscribers that are far behind, but an evicted entry makes
/// every subscriber of its subject fetch all rows at the next change. So once the cache is three
/// quarters full, an entry that advances keeps only its latest steps.
///
/// Threading: thread-safe; each entry is guarded by its own lock.
public final class ViewHistory {
  private static final int ENTRY_BYTES = 512;

  private final BoundedCache<Key, Entry<?>> entries;

  /// The generation of the store at the latest evaluation.
  private volatile long generation;

  /// @param generation see `Store.generation`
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
    if (key.generation() != generation) {
      generation = key.generation();
      clear();
    }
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

  /// Returns a subset of the rows of a view, or of a later one, as a view with its own history.
  /// Client agents call it too. Use the result only to read rows and changes.
  ///
  /// @param rules a hash of the view's permissions and of everything else that selects the rows
  /// @param id returns the id by which the changes name a removed row. It must sort the rows in the
  ///   same order as the subject's id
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

  /// Drops all histories after a repair. A selection from the diverged state may have a greater
  /// index than the correct rows, and would be taken for a later view of them.
  public void clear() {
    entries.clear();
  }

  @SuppressWarnings("unchecked") // equal subjects have the same type of rows
  private <E> Entry<E> entry(Key key) {
    return (Entry<E>) entries.computeIfAbsent(key, key.bytes(), _ -> new Entry<E>());
  }

  private boolean isCrowded() {
    return entries.usedBytes() > entries.limitBytes() / 4 * 3;
  }

  private final class Entry<E> {
    private volatile @Nullable Revisions revisions;
    private long stateIndex;

    /// The latest view. The reference is soft because no memory budget counts its encodings, or its
    /// rows, which the state may have replaced since.
    private SoftReference<@Nullable View<E>> latest = new SoftReference<>(null);

    /// Returns the latest view if it has this position, or was read at this index of the state or a
    /// later one; otherwise null. An evaluation that was overtaken must use the later view: its own
    /// would be missing from the history, so no subscriber could continue from it.
    synchronized @Nullable View<E> atLeast(Position position, long index) {
      View<E> view = latest.get();
      return view != null && (view.position().equals(position) || stateIndex >= index)
          ? view
          : null;
    }

    /// Whether this selection was made from a view with the same index but another digest. That
    /// happens when the earlier view came from a diverged server.
    synchronized boolean isReplacedBy(View.Head whole) {
      Revisions known = revisions;
      return known != null
          && known.position().index() == whole.position().index()
          && known.digest() != whole.digest();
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
        var next = new Revisions(subject, id, hash, head, rows, revisions);
        revisions = isCrowded() ? next.shortened() : next;
      }
      stateIndex = index;

      View.Head whole = head.with(head.position(), revisions.digest());
      View<E> view = new View<>(subject, whole, rows, revisions);
      latest = new SoftReference<>(view);
      return view;
    }
  }
}
