package org.consulkv.state.history;

import java.util.HashMap;
import java.util.Map;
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

  /// Records what the current command did to a key. Call it once for each key.
  void add(Key key, @Nullable KvEntry before, boolean deleted, Stamp stamp) {
    UndoRecord newest = HistoryQueries.newest(txn, key, before);
    long sequence = newest == null ? 1 : newest.sequence() + 1;
    long previousIndex =
        before != null ? before.modifyIndex() : newest != null ? newest.index() : 0;
    lastMillis = Math.max(lastMillis, stamp.timeMillis());
    var change =
        new UndoRecord(
            key, sequence, txn.index(), previousIndex, lastMillis, stamp.author(), before, deleted);
    txn.put(HistoryTables.CHANGES, change);
    bytes += change.bytes();
    if (sequence > retention.maxVersions()) {
      dropVersion(change, sequence - retention.maxVersions());
    }
  }

  /// Drops an earlier change of the same key, if it is still retained.
  private void dropVersion(UndoRecord newest, long sequence) {
    long sample = sequence + Math.floorMod(-sequence, HistoryTables.SAMPLE_INTERVAL);
    UndoRecord change =
        sample >= newest.sequence()
            ? newest
            : txn.first(HistoryTables.BY_KEY, HistoryTables.id(newest.key(), sample)).orElse(null);
    while (change != null && change.sequence() > sequence) {
      change = HistoryQueries.previous(txn, change);
    }
    if (change != null) {
      drop(change);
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
    Map<Key, Integer> versions = new HashMap<>();
    for (UndoRecord change : txn.everything(HistoryTables.LOG, WatchSet.NONE).toList().reversed()) {
      if (versions.merge(change.key(), 1, Integer::sum) > next.maxVersions()) {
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
