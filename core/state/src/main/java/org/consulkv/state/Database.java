package org.consulkv.state;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/// Holds the current snapshot of some tables, and replaces it by the results of transactions.
///
/// Publishing never visits the rows of a large removed tree. The tree is _settled_ afterwards in
/// the background: its watches are fired, and its rows are subtracted from the memory and the
/// checksum (ADR 0467).
///
/// Threading: [#begin] and [#publish] are called by the apply thread only; the rest by any thread.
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

  /// The number of transactions whose trees are not settled.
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
    txn.fireWatches(large.isEmpty() || txn.replaced() ? Runnable::run : watches::add);
    count(next, txn.replaced(), txn.hashDifference(), txn.bytesDifference(), !large.isEmpty());
    if (!large.isEmpty()) {
      long restoresBefore = restores;
      background.execute(() -> settle(watches, large, restoresBefore));
    }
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

  private void settle(List<Runnable> watches, List<RemovedTree<?>> trees, long restoresBefore) {
    watches.forEach(Runnable::run);
    List<RemovedTree.Totals> removed = trees.stream().map(RemovedTree::measure).toList();
    synchronized (this) {
      if (restores == restoresBefore) {
        hash -= removed.stream().mapToLong(RemovedTree.Totals::hash).sum();
        long before = bytes;
        bytes = before - removed.stream().mapToLong(RemovedTree.Totals::bytes).sum();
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
