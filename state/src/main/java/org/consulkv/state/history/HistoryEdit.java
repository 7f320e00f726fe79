package org.consulkv.state.history;

import java.util.Optional;
import org.consulkv.runtime.Bytes;
import org.consulkv.state.Stamp;
import org.consulkv.state.Transaction;
import org.consulkv.state.WatchSet;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

/// Adds and drops changes for one command, and keeps the totals.
///
/// Threading: confined to the apply thread.
final class HistoryEdit {
  private final Transaction txn;
  private HistoryRetention retention;
  private long bytes;
  private long startIndex;
  private long startMillis;
  private long lastMillis;

  HistoryEdit(Transaction txn, HistoryTables.Status status) {
    this.txn = txn;
    retention = status.retention();
    bytes = status.bytes();
    startIndex = status.startIndex();
    startMillis = status.startMillis();
    lastMillis = status.lastMillis();
  }

  /// Records the first change of a key by the current command, and ignores further ones.
  void add(Key key, @Nullable KvEntry before, Stamp stamp) {
    UndoRecord newest = txn.least(HistoryTables.ID, HistoryTables.idsOf(key)).orElse(null);
    if (newest != null && newest.index() == txn.index()) {
      return;
    }
    long sequence = newest == null ? 1 : newest.sequence() + 1;
    long previousIndex =
        before != null ? before.modifyIndex() : newest != null ? newest.index() : 0;
    lastMillis = Math.max(lastMillis, stamp.timeMillis());
    var change =
        new UndoRecord(
            key, sequence, txn.index(), previousIndex, lastMillis, stamp.author(), before);
    txn.put(HistoryTables.CHANGES, change);
    bytes += change.bytes();
    if (sequence > retention.maxVersions()) {
      txn.first(HistoryTables.ID, HistoryTables.id(key, sequence - retention.maxVersions()))
          .ifPresent(this::drop);
    }
  }

  /// Drops everything, including the changes of the current command.
  void restart(Stamp stamp) {
    txn.removePrefix(HistoryTables.CHANGES, Bytes.EMPTY);
    bytes = 0;
    lastMillis = Math.max(lastMillis, stamp.timeMillis());
    startIndex = txn.index();
    startMillis = lastMillis;
  }

  void setRetention(HistoryRetention next) {
    retention = next;
    UndoRecord newest = null;
    for (UndoRecord change : txn.everything(HistoryTables.ID, WatchSet.NONE).toList()) {
      if (newest == null || !newest.key().equals(change.key())) {
        newest = change;
      } else if (newest.sequence() - change.sequence() >= next.maxVersions()) {
        drop(change);
      }
    }
  }

  /// Drops the oldest changes until the rest fits into the limit.
  ///
  /// @return false if the changes of the current command alone exceed it
  boolean trim() {
    while (bytes > retention.maxBytes()) {
      UndoRecord oldest = HistoryQueries.oldest(txn).orElseThrow();
      if (oldest.index() == txn.index()) {
        return false;
      }
      dropOldest(oldest);
    }
    return true;
  }

  void prune(long upToMillis, int limit) {
    for (int i = 0; i < limit; i++) {
      Optional<UndoRecord> oldest = HistoryQueries.oldest(txn);
      if (oldest.isEmpty() || oldest.get().timeMillis() > upToMillis) {
        return;
      }
      dropOldest(oldest.get());
    }
  }

  private void dropOldest(UndoRecord oldest) {
    drop(oldest);
    startIndex = oldest.index();
    startMillis = oldest.timeMillis();
  }

  private void drop(UndoRecord change) {
    txn.remove(HistoryTables.CHANGES, change);
    bytes -= change.bytes();
  }

  void finish() {
    txn.put(
        HistoryTables.STATUS,
        new HistoryTables.Status(
            retention, bytes, startIndex, startMillis, lastMillis, txn.index()));
  }
}
