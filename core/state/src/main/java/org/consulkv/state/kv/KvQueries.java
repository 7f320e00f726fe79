package org.consulkv.state.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Queries on the key-value table.
///
/// Unlike in Consul, the index of a listing does not decrease when tombstones are removed: a
/// listing with any entry or tombstone reports at least the greatest index of all removed ones.
public final class KvQueries {
  private KvQueries() {}

  /// `GET /v1/kv/:key`. Reports the entry's ModifyIndex; for a missing key, the table's index.
  public static Indexed<Optional<KvEntry>> get(StateView view, WatchSet watches, Key key) {
    Optional<KvEntry> entry = view.first(KvTable.ID, key, watches);
    long index = entry.isPresent() ? entry.get().modifyIndex() : view.lastIndex(KvTable.TABLE);
    return view.indexed(index, entry);
  }

  /// `GET /v1/kv/:prefix?recurse`, in the order of the keys. Reports the greatest ModifyIndex below
  /// the prefix, including deletions. If there is none, it reports the table's index and, as in
  /// Consul, also watches keys near the prefix.
  public static Indexed<List<KvEntry>> list(StateView view, WatchSet watches, Key prefix) {
    List<KvEntry> entries = new ArrayList<>();
    long index = 0;
    TreeScan<KvEntry> scan = view.prefix(KvTable.ID, prefix.encoded(), watches);
    for (KvEntry entry = scan.next(); entry != null; entry = scan.next()) {
      entries.add(entry);
      index = Math.max(index, entry.modifyIndex());
    }
    return view.indexed(listIndex(view, watches, prefix, index), entries);
  }

  /// `GET /v1/kv/:prefix?keys`, in order. With a separator, each key is cut after the first
  /// separator that follows the prefix, and equal results are returned once. Reports the same index
  /// as [#list]. Visits only the first key of each folder.
  public static Indexed<List<Key>> keys(
      StateView view, WatchSet watches, Key prefix, Optional<Bytes> separator) {
    List<Key> keys = new ArrayList<>();
    Bytes cutAfter = separator.orElse(Bytes.EMPTY);
    TreeScan<KvEntry> scan = view.prefix(KvTable.ID, prefix.encoded(), watches);
    for (KvEntry entry = scan.next(); entry != null; entry = scan.next()) {
      Key key = entry.key();
      int end =
          cutAfter.isEmpty()
              ? -1
              : endOfSeparator(cutAfter, key.encoded(), prefix.encoded().length());
      keys.add(end < 0 ? key : new Key(key.encoded().slice(0, end)));
      if (end >= 0) {
        view.visitCopy(keys.getLast().encoded());
        Optional<Key> afterFolder = keys.getLast().endOfPrefix();
        if (afterFolder.isEmpty()) {
          break;
        }
        scan.skipTo(afterFolder.get().encoded());
      }
    }
    long greatest = view.lastIndexUnder(KvTable.ID, prefix.encoded());
    return view.indexed(listIndex(view, watches, prefix, greatest), keys);
  }

  /// The same for the visible keys; tests every key. A folder is listed if it contains one.
  public static Indexed<List<Key>> keys(
      StateView view,
      WatchSet watches,
      Key prefix,
      Optional<Bytes> separator,
      Predicate<Key> visible) {
    List<Key> keys = new ArrayList<>();
    Bytes cutAfter = separator.orElse(Bytes.EMPTY);
    Bytes last = null;
    long index = 0;
    TreeScan<KvEntry> scan = view.prefix(KvTable.ID, prefix.encoded(), watches);
    for (KvEntry entry = scan.next(); entry != null; entry = scan.next()) {
      index = Math.max(index, entry.modifyIndex());
      if (!visible.test(entry.key())) {
        continue;
      }
      if (cutAfter.isEmpty()) {
        keys.add(entry.key());
      } else if (last == null || !entry.key().encoded().startsWith(last)) {
        Bytes key = entry.key().encoded();
        int end = endOfSeparator(cutAfter, key, prefix.encoded().length());
        last = end < 0 ? null : key.slice(0, end);
        keys.add(last == null ? entry.key() : new Key(last));
        view.visitCopy(last == null ? Bytes.EMPTY : last);
      }
    }
    return view.indexed(listIndex(view, watches, prefix, index), keys);
  }

  /// Watches a prefix and returns an index that advances with every change below it. Does not visit
  /// the keys.
  public static long watch(StateView view, WatchSet watches, Key prefix) {
    var _ = view.prefix(KvTable.ID, prefix.encoded(), watches);
    return listIndex(view, watches, prefix, view.lastIndexUnder(KvTable.ID, prefix.encoded()));
  }

  /// The TTL and the fencing number of a key. They are not watched.
  public static KvDetails details(StateView view, Key key) {
    long fence = fence(view, key);
    return view.first(ExpiryTables.ID, key, WatchSet.NONE)
        .map(deadline ->
            new KvDetails(Duration.ofNanos(deadline.ttlNanos()), remaining(view, deadline), fence))
        .orElseGet(() -> new KvDetails(Duration.ZERO, Duration.ZERO, fence));
  }

  /// The fencing number of a key's lock; 0 if it has none.
  public static long fence(StateView view, Key key) {
    return view.first(FenceTable.ID, key, WatchSet.NONE).map(FenceTable.Fence::token).orElse(0L);
  }

  /// The remaining time of the key that expires first; empty if no key has a TTL.
  public static Optional<Duration> nextExpiry(StateView view, WatchSet watches) {
    return Optional.ofNullable(view.everything(ExpiryTables.DUE, watches).next())
        .map(deadline -> remaining(view, deadline));
  }

  private static Duration remaining(StateView view, ExpiryTables.Deadline deadline) {
    return Duration.ofNanos(Math.max(0, deadline.dueNanos() - ExpiryTables.elapsedNanos(view)));
  }

  /// The index of the oldest tombstone; empty if there is none.
  public static OptionalLong oldestTombstone(StateView view) {
    KvTable.Tombstone oldest = view.everything(KvTable.TOMBSTONE_INDEX, WatchSet.NONE).next();
    return oldest == null ? OptionalLong.empty() : OptionalLong.of(oldest.index());
  }

  private static long listIndex(StateView view, WatchSet watches, Key prefix, long greatest) {
    long deleted = view.lastIndexUnder(KvTable.TOMBSTONE_ID, prefix.encoded());
    if (greatest == 0 && deleted == 0) {
      view.watchSurroundings(KvTable.ID, prefix.encoded(), watches);
      return view.lastIndex(KvTable.TABLE);
    }
    long reaped = KvTable.reapedUpTo(view);
    return Math.max(Math.max(greatest, deleted), reaped);
  }

  /// Returns the end of the first occurrence of the separator; -1 if there is none.
  public static int endOfSeparator(Bytes separator, Bytes text, int from) {
    for (int at = from; at + separator.length() <= text.length(); at++) {
      int matched = 0;
      while (matched < separator.length() && text.at(at + matched) == separator.at(matched)) {
        matched++;
      }
      if (matched == separator.length()) {
        return at + matched;
      }
    }
    return -1;
  }
}
