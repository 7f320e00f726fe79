package org.consulkv.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;

/// Holds the current snapshot of some tables, and replaces it by the results of transactions.
///
/// Publishing never visits the rows of a large removed tree. The tree is _settled_ afterwards in
/// the background: its watches are fired, and its rows are subtracted from the memory and the
/// checksum (ADR 0467).
///
/// Threading: transactions and reservations begin and end one at a time; the rest is thread-safe.
/// The totals are changed under this object's lock.
public final class Database {
  private final ChecksumHistory checksums = new ChecksumHistory();
  private final RowHasher hasher = new RowHasher();
  private volatile Snapshot current;
  private volatile long bytes;
  private volatile long notifiedIndex;

  private final int largeRows;
  private final Executor background;

  /// The sum of the hashes of all rows and of the last indexes of the tables.
  private long hash;

  /// The last state that is part of the totals.
  private Snapshot counted;

  /// The number of reservations, and of transactions with trees, that are not settled.
  private int unsettled;

  /// How often the whole state was replaced.
  private long restores;

  /// @param largeRows the most rows of removed trees that [#publish] visits
  /// @param background settles larger trees; runs one task at a time, in order
  public Database(Schema schema, int largeRows, Executor background) {
    this.largeRows = largeRows;
    this.background = background;
    current = Snapshot.empty(schema);
    counted = current;
  }

  public Snapshot snapshot() {
    return current;
  }

  /// The index up to which all watches have fired.
  public long notifiedIndex() {
    return notifiedIndex;
  }

  /// Approximate memory of all rows, including those of trees that are not settled.
  public long bytes() {
    return bytes;
  }

  /// Runs the action when the trees of all published transactions are settled, which may be at
  /// once.
  public void afterSettling(Runnable action) {
    if (isSettled()) {
      action.run();
    } else {
      background.execute(action);
    }
  }

  private synchronized boolean isSettled() {
    return unsettled == 0;
  }

  /// Has no checksums for the states between the removal of a tree and its settling.
  public ChecksumHistory checksums() {
    return checksums;
  }

  /// Starts a transaction on the current snapshot. The previous one must have been published.
  public Transaction begin() {
    return new Transaction(current, hasher);
  }

  /// Starts a transaction that replaces the whole state, including its index, by a log snapshot.
  public Transaction begin(StateImage image) {
    Transaction txn = begin();
    txn.replaceState(image);
    return txn;
  }

  /// Makes the changes of a transaction visible, and then fires their watches.
  ///
  /// @param beforeVisible receives the next snapshot before any reader can, and the large trees
  public void publish(Transaction txn, BiConsumer<Snapshot, List<RemovedTree<?>>> beforeVisible) {
    List<RemovedTree<?>> large = txn.takeLargeTrees(largeRows);
    Snapshot next = txn.frozen();
    beforeVisible.accept(next, large);
    current = next;
    List<Runnable> watches = new ArrayList<>();
    // The end of a reservation reopens nodes, which must not be closed afterwards.
    boolean atOnce = large.isEmpty() || txn.replaced() || next.reservation() != null;
    txn.fireWatches(atOnce ? Runnable::run : watches::add);
    count(next, txn.replaced(), txn.hashDifference(), txn.bytesDifference(), !large.isEmpty());
    if (!large.isEmpty()) {
      long restoresBefore = restores;
      background.execute(() -> settle(watches, large, List.of(), restoresBefore));
    }
  }

  /// Starts a transaction from which on all states are provisional, until [#endReservation].
  public synchronized Transaction beginReservation(Reservation reservation) {
    unsettled++;
    Transaction txn = begin();
    txn.reserve(reservation);
    return txn;
  }

  /// Replaces the provisional state by the exact one with the same index.
  ///
  /// @param differences receives for each changed table the rows that it loses and gains
  /// @return the work that fires the watches and corrects the totals, for any thread
  public Runnable endReservation(
      Snapshot exact, BiConsumer<RemovedTree<?>, RemovedTree<?>> differences) {
    Snapshot provisional = current;
    Reservation reservation = Objects.requireNonNull(provisional.reservation());
    Invariant.check(
        exact.index() == provisional.index(),
        "the exact state has index %d instead of %d",
        exact.index(),
        provisional.index());
    List<Runnable> watches = new ArrayList<>();
    List<RemovedTree<?>> lost = new ArrayList<>();
    List<RemovedTree<?>> gained = new ArrayList<>();
    long addedHash = 0;
    for (Table<?> table : exact.schema().tables()) {
      for (Index<?, ?> index : table.indexes()) {
        watches.add(moveWatches(index, reservation.before(), provisional, exact));
      }
      lost.add(rowsOnlyIn(provisional, exact, table));
      gained.add(rowsOnlyIn(exact, provisional, table));
      differences.accept(lost.getLast(), gained.getLast());
      addedHash +=
          RowHasher.lastIndex(table, exact.lastIndex(table))
              - RowHasher.lastIndex(table, provisional.lastIndex(table));
    }
    current = exact;
    for (Table<?> table : exact.schema().tables()) {
      if (!exact.version(table).equals(provisional.version(table))) {
        table.indexes().forEach(index -> exact.tree(index).fireMissingKeys());
      }
    }
    count(exact, false, addedHash, 0, false);
    reservation.end();
    long restoresBefore = restores;
    return () -> settle(watches, lost, gained, restoresBefore);
  }

  /// Prepares the exact tree for watches, and returns the work that fires the provisional ones.
  private static <T> Runnable moveWatches(
      Index<T, ?> index, Snapshot before, Snapshot provisional, Snapshot exact) {
    before.tree(index).without(provisional.tree(index)).reopenIn(exact.tree(index));
    return provisional.tree(index).without(exact.tree(index))::fireWatches;
  }

  private static <T> RemovedTree<T> rowsOnlyIn(Snapshot state, Snapshot other, Table<T> table) {
    Index<T, ?> primary = table.indexes().getFirst();
    return new RemovedTree<>(
        state.index(), table, Bytes.EMPTY, state.tree(primary).without(other.tree(primary)));
  }

  private synchronized void count(
      Snapshot next, boolean replaced, long addedHash, long addedBytes, boolean hasLargeTrees) {
    if (replaced) {
      checksums.clear();
      restores++;
    }
    counted = next;
    hash = (replaced ? 0 : hash) + addedHash;
    long before = replaced ? 0 : bytes;
    bytes = before + addedBytes;
    unsettled += hasLargeTrees ? 1 : 0;
    reportIfSettled();
  }

  private void settle(
      List<Runnable> watches,
      List<RemovedTree<?>> lost,
      List<RemovedTree<?>> gained,
      long restoresBefore) {
    watches.forEach(Runnable::run);
    long addedHash = 0;
    long addedBytes = 0;
    for (RemovedTree<?> tree : lost) {
      RemovedTree.Totals totals = tree.measure();
      addedHash -= totals.hash();
      addedBytes -= totals.bytes();
    }
    for (RemovedTree<?> tree : gained) {
      RemovedTree.Totals totals = tree.measure();
      addedHash += totals.hash();
      addedBytes += totals.bytes();
    }
    synchronized (this) {
      if (restores == restoresBefore) {
        hash += addedHash;
        long before = bytes;
        bytes = before + addedBytes;
      }
      unsettled--;
      reportIfSettled();
    }
  }

  private void reportIfSettled() {
    if (unsettled == 0) {
      checksums.add(counted.index(), RowHasher.mix(hash, counted.restoreIndex()));
      notifiedIndex = counted.index();
    }
  }
}
