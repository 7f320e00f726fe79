package org.consulkv.state.history;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.state.StateView;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Measures the keys that a write deletes or replaces, as the history would count it.
public final class DeletionSize {
  private DeletionSize() {}

  /// The size of the latest changes, which the history does not evict; 0 if it is disabled.
  public static long alwaysRetained(StateView state) {
    return HistoryQueries.status(state, WatchSet.NONE)
        .map(status -> status.retention().maxBytes() / HistoryEdit.RECENT_DIVISOR)
        .orElse(0L);
  }

  /// Whether these entries are larger than the limit.
  public static boolean exceeds(Stream<KvEntry> entries, long limitBytes) {
    return entries.mapToLong(DeletionSize::bytes).sum() > limitBytes;
  }

  /// Reads no more keys than the limit holds. A key under several prefixes counts for each.
  public static boolean exceeds(StateView state, List<Key> prefixes, long limitBytes) {
    long bytes = 0;
    for (Key prefix : prefixes) {
      TreeScan<KvEntry> keys = state.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
      for (KvEntry entry = keys.next(); entry != null; entry = keys.next()) {
        bytes += bytes(entry);
        if (bytes > limitBytes) {
          return true;
        }
      }
    }
    return false;
  }

  private static long bytes(KvEntry entry) {
    return UndoRecord.bytes(entry.key(), "", "", "", entry);
  }
}
