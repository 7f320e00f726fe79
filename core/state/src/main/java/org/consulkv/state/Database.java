package org.consulkv.state;

import java.util.function.Consumer;

/// Holds the current snapshot of some tables, and replaces it by the results of transactions.
///
/// Threading: [#begin] and [#publish] are called by the apply thread only; the rest by any thread.
public final class Database {
  private final ChecksumHistory checksums = new ChecksumHistory();
  private final RowHasher hasher = new RowHasher();
  private volatile Snapshot current;
  private volatile long bytes;
  private volatile long notifiedIndex;

  public Database(Schema schema) {
    current = Snapshot.empty(schema);
  }

  public Snapshot snapshot() {
    return current;
  }

  /// The index up to which all watches have fired.
  public long notifiedIndex() {
    return notifiedIndex;
  }

  /// Approximate memory of all rows.
  public long bytes() {
    return bytes;
  }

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
  /// @param beforeVisible receives the next snapshot before any reader can
  public void publish(Transaction txn, Consumer<Snapshot> beforeVisible) {
    Snapshot next = txn.commit();
    if (txn.replaced()) {
      checksums.clear();
    }
    checksums.add(next.index(), next.checksum());
    bytes = txn.bytes(bytes);
    beforeVisible.accept(next);
    current = next;
    txn.fireWatches();
    notifiedIndex = next.index();
  }
}
