package org.consulkv.server.engine.view;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;

/// The rows of a subject that a caller may read, at one index. Servers read it from their state
/// with [CurrentView]; other agents build it from changes, or from the result of an operation.
///
/// Threading: thread-safe; immutable apart from the results of [#shared].
public final class View<E> {
  /// The most rows of a view. Each change visits them all.
  public static final int MAX_ROWS = 100_000;

  private static final int MAX_SHARED = 64;

  private final Subject<E> subject;
  private final Head head;
  private final List<E> rows;
  private final Revisions revisions;
  private final AtomicLong sharedKeys = new AtomicLong();
  private final Object version = new Object();
  private final Map<Object, Object> shared = new ConcurrentHashMap<>();

  /// The facts about a view apart from its rows.
  ///
  /// @param restoreIndex see [StateView#restoreIndex]
  /// @param hidesRows whether the subject has rows that the caller may not read
  /// @param belowThreshold the verdict of the health threshold on all rows, readable or not
  /// @param digest a hash of the content of the rows, which a server computes; 0 if there are none
  public record Head(
      Position position,
      long restoreIndex,
      boolean hidesRows,
      boolean belowThreshold,
      long digest) {
    public Head(Position position, long restoreIndex, boolean hidesRows, boolean belowThreshold) {
      this(position, restoreIndex, hidesRows, belowThreshold, 0);
    }

    Head with(Position otherPosition, long otherDigest) {
      return new Head(otherPosition, restoreIndex, hidesRows, belowThreshold, otherDigest);
    }
  }

  View(Subject<E> subject, Head head, List<E> rows, Revisions revisions) {
    this.subject = subject;
    this.head = head;
    this.rows = Collections.unmodifiableList(rows);
    this.revisions = revisions;
  }

  /// Creates a view without predecessors.
  ///
  /// @param rows in the order of their ids; not copied
  public static <E> View<E> of(Subject<E> subject, Head head, List<E> rows) {
    return new View<>(subject, head, rows, new Revisions(subject, head, rows, null));
  }

  /// Returns the successor that has these rows.
  ///
  /// @param all in the order of their ids; not copied
  public View<E> replacedBy(Head next, List<E> all) {
    return new View<>(subject, next, all, new Revisions(subject, next, all, revisions));
  }

  /// Returns the successor that differs by these changes.
  public View<E> changedBy(Head next, Changes<E> changes) {
    List<E> merged = new ArrayList<>(rows.size() + changes.changed().size());
    Set<Bytes> removed = new HashSet<>(changes.removed());
    int old = 0;
    for (E row : changes.changed()) {
      Bytes id = subject.id(row);
      removed.add(id);
      for (; old < rows.size() && revisions.id(old).compareTo(id) < 0; old++) {
        keepUnless(removed, old, merged);
      }
      merged.add(row);
    }
    for (; old < rows.size(); old++) {
      keepUnless(removed, old, merged);
    }
    return replacedBy(next, merged);
  }

  private void keepUnless(Set<Bytes> removed, int row, List<E> merged) {
    if (!removed.contains(revisions.id(row))) {
      merged.add(rows.get(row));
    }
  }

  public Subject<E> subject() {
    return subject;
  }

  public Head head() {
    return head;
  }

  public Position position() {
    return head.position;
  }

  public long index() {
    return head.position.index();
  }

  /// In the order of their ids.
  public List<E> rows() {
    return rows;
  }

  /// An object that only this view has. Caches may keep it, because it refers to no rows.
  public Object version() {
    return version;
  }

  /// The row with this id.
  public Optional<E> row(Bytes id) {
    int row = revisions.find(id);
    return row < 0 ? Optional.empty() : Optional.of(rows.get(row));
  }

  /// The changes since a position, in time proportional to their number. Empty unless the position
  /// is this one or that of a recent predecessor: the subscriber then needs all rows.
  public Optional<Changes<E>> changesSince(Position base) {
    return revisions.changesSince(base, rows);
  }

  /// As [#changesSince(Position)], if the rows at that position had this digest.
  public Optional<Changes<E>> changesSince(Position base, long digest) {
    return revisions.hadDigest(base.index(), digest) ? changesSince(base) : Optional.empty();
  }

  /// Whether the view only says that nothing was found.
  public boolean isEmpty() {
    return subject.isEmpty(rows);
  }

  /// The earlier revision of a row that [#changesSince(Position)] reports; empty if it is new.
  public OptionalLong revisionAt(Position base, Bytes id) {
    return revisions.revisionAt(base, id);
  }

  /// The position of this view or of its latest predecessor whose digest passes the test.
  public Optional<Position> latestWith(LongPredicate isDigest) {
    return isDigest.test(head.digest) ? Optional.of(head.position) : revisions.latestWith(isDigest);
  }

  /// Computes something once for all users of this view, such as the encoding of changes. Only the
  /// results for a few keys are kept.
  public <T> T shared(Object key, Class<T> type, Supplier<T> compute) {
    if (!shared.containsKey(key) && sharedKeys.incrementAndGet() > MAX_SHARED) {
      return compute.get();
    }
    return type.cast(shared.computeIfAbsent(key, _ -> compute.get()));
  }

  /// The approximate memory without that of the rows.
  public long overheadBytes() {
    return revisions.bytes();
  }
}
