package org.consulkv.state.history;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.WatchKeyNames;
import org.consulkv.state.Index;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.history.HistoryTables.Status;
import org.consulkv.state.history.HistoryUnavailableException.Reason;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Queries on the history. Those about the past throw [HistoryUnavailableException] unless they
/// know the exact answer.
public final class HistoryQueries {
  private HistoryQueries() {}

  /// One version of a key.
  ///
  /// @param timeMillis 0 if the change that wrote it is not retained
  /// @param entry null for a deletion
  public record Version(
      long index,
      long timeMillis,
      String author,
      String authorName,
      String message,
      @Nullable KvEntry entry) {
    public Version withoutAuthorName() {
      return new Version(index, timeMillis, author, "", message, entry);
    }
  }

  /// A version in a list of several keys.
  ///
  /// @param created whether the key did not exist before
  public record KeyVersion(Key key, boolean created, Version version) {}

  /// Empty while history is disabled.
  public static Optional<Status> status(StateView view, WatchSet watches) {
    return view.first(HistoryTables.SINGLETON, Bytes.EMPTY, watches);
  }

  public static boolean isEnabled(StateView view) {
    return view.lastIndex(HistoryTables.STATUS) != 0 && status(view, WatchSet.NONE).isPresent();
  }

  /// Whether the changes of the key are recorded, and can be rolled back.
  static boolean isRecorded(StateView view, Key key) {
    return view.version() < StateVersion.UNRECORDED_WATCH_KEYS
        || !WatchKeyNames.matches(key.encoded());
  }

  /// Whether there is a change or a gap up to and including a time.
  public static boolean reachesBackTo(StateView view, long millis) {
    return view.least(HistoryTables.LOG, Bytes.EMPTY)
            .filter(change -> change.timeMillis() <= millis)
            .isPresent()
        || view.least(Gap.BY_INDEX, Bytes.EMPTY)
            .filter(gap -> gap.timeMillis() <= millis)
            .isPresent();
  }

  /// Whether more changes than the limit are retained under a prefix since a point. False if the
  /// point is unknown.
  public static boolean hasMoreChanges(StateView view, Key prefix, HistoryPoint point, int limit) {
    TreeScan<UndoRecord> log = view.everything(HistoryTables.LOG, WatchSet.NONE);
    try {
      log.skipTo(Index.sequenceKey(indexOf(view, point) + 1));
    } catch (HistoryUnavailableException _) {
      return false;
    }
    int count = 0;
    for (UndoRecord next = log.next(); next != null && count <= limit; next = log.next()) {
      count += next.key().encoded().startsWith(prefix.encoded()) ? 1 : 0;
    }
    return count > limit;
  }

  /// Whether the history is enabled, and neither it nor the store has a trace of the key.
  public static boolean isUnknown(StateView view, Key key) {
    return isEnabled(view) && versions(view, key, 1).isEmpty() && !Gap.hidesKey(view, key, 0);
  }

  /// Whether a change of any key is retained from after the first index up to the second.
  public static boolean hasChangeBetween(StateView view, long after, long upTo) {
    TreeScan<UndoRecord> log = view.everything(HistoryTables.LOG, WatchSet.NONE);
    log.skipTo(Index.sequenceKey(after + 1));
    UndoRecord next = log.next();
    return next != null && next.index() <= upTo;
  }

  /// The versions of a key, the newest first.
  public static List<Version> versions(StateView view, Key key, int limit) {
    return versions(view, key, limit, 0);
  }

  /// The value that the key had at the index `since`, and its later versions, the newest first.
  public static List<Version> versions(StateView view, Key key, int limit, long since) {
    requireEnabled(view);
    List<Version> versions = new ArrayList<>();
    KvEntry entry = KvApply.entry(view, key).orElse(null);
    for (UndoRecord change = newest(view, key, entry);
        change != null && versions.size() < limit;
        change = previous(view, change)) {
      if (entry != null || change.index() > since) {
        versions.add(version(change, entry));
      }
      if (change.index() <= since) {
        return versions;
      }
      entry = change.before();
    }
    if (entry != null && versions.size() < limit) {
      versions.add(new Version(entry.modifyIndex(), 0, "", "", "", entry));
    }
    return versions;
  }

  /// The retained changes of the wanted keys with a prefix: the newest first, and those of one
  /// command in the order of their keys. It visits the whole history twice.
  ///
  /// @param since the index of a key up to which only the change counts that wrote its value then
  public static List<KeyVersion> changesUnder(
      StateView view, Key prefix, Predicate<Key> wanted, ToLongFunction<Key> since, int limit) {
    requireEnabled(view);
    Predicate<Key> isListed =
        key ->
            key.encoded().startsWith(prefix.encoded())
                && !WatchKeyNames.matches(key.encoded())
                && wanted.test(key);
    Map<Key, UndoRecord> lastUpToSince = new HashMap<>();
    TreeScan<UndoRecord> all = view.everything(HistoryTables.LOG, WatchSet.NONE);
    for (UndoRecord change = all.next(); change != null; change = all.next()) {
      if (isListed.test(change.key()) && change.index() <= since.applyAsLong(change.key())) {
        lastUpToSince.put(change.key(), change);
      }
    }
    Deque<UndoRecord> latest = new ArrayDeque<>();
    TreeScan<UndoRecord> log = view.everything(HistoryTables.LOG, WatchSet.NONE);
    for (UndoRecord change = log.next(); change != null; change = log.next()) {
      if (isListed.test(change.key()) && !isObsolete(change, lastUpToSince.get(change.key()))) {
        latest.addFirst(change);
        if (latest.size() > limit) {
          latest.removeLast();
        }
      }
    }
    List<KeyVersion> versions = new ArrayList<>(latest.size());
    Map<Key, UndoRecord> following = new HashMap<>();
    for (UndoRecord change : latest) {
      UndoRecord next = following.put(change.key(), change);
      KvEntry after = next == null ? KvApply.entry(view, change.key()).orElse(null) : next.before();
      versions.add(new KeyVersion(change.key(), change.before() == null, version(change, after)));
    }
    versions.sort(
        Comparator.comparingLong((KeyVersion it) -> -it.version().index())
            .thenComparing(KeyVersion::key));
    return versions;
  }

  /// Whether a change has left nothing that still existed after another one of its key.
  private static boolean isObsolete(UndoRecord change, @Nullable UndoRecord other) {
    return other != null
        && (change.index() < other.index() || (change.index() == other.index() && other.deleted()));
  }

  private static Version version(UndoRecord change, @Nullable KvEntry after) {
    return new Version(
        change.index(),
        change.timeMillis(),
        change.author(),
        change.authorName(),
        change.message(),
        after);
  }

  /// The key as it was after the command with this index.
  public static Optional<KvEntry> get(StateView view, Key key, long index) {
    KvEntry entry = KvApply.entry(view, key).orElse(null);
    if (entry == null && index < view.index() && !isRecorded(view, key)) {
      throw new HistoryUnavailableException(Reason.NOT_RETAINED);
    }
    UndoRecord newest = newest(view, key, entry);
    long since = entry != null ? entry.modifyIndex() : newest != null ? newest.index() : 0;
    for (UndoRecord change = newest;
        change != null && change.index() > index;
        change = previous(view, change)) {
      entry = change.before();
      since = change.previousIndex();
    }
    if (since > index || (since == 0 && Gap.hidesKey(view, key, index))) {
      throw new HistoryUnavailableException(Reason.NOT_RETAINED);
    }
    if (entry == null) {
      requireRetained(view, index);
    }
    return Optional.ofNullable(entry);
  }

  /// The TTL that the key's version at this index had when it was replaced; zero if it had none.
  static Duration replacedTtl(StateView view, Key key, long index) {
    return Duration.ofNanos(
        firstChangeAfter(view, key, index).map(UndoRecord::ttlNanos).orElse(0L));
  }

  /// Whether the key has changed since this index, at which it was to end with its session.
  static boolean wasEphemeral(StateView view, Key key, long index) {
    return firstChangeAfter(view, key, index).filter(UndoRecord::ephemeral).isPresent();
  }

  private static Optional<UndoRecord> firstChangeAfter(StateView view, Key key, long index) {
    UndoRecord first = null;
    for (UndoRecord change = newest(view, key, KvApply.entry(view, key).orElse(null));
        change != null && change.index() > index;
        change = previous(view, change)) {
      first = change;
    }
    return Optional.ofNullable(first);
  }

  /// The checks with which the key that existed at this index was deleted.
  static Binding deletedBinding(StateView view, Key key, long index) {
    Binding binding = Binding.NONE;
    for (UndoRecord change = newest(view, key, KvApply.entry(view, key).orElse(null));
        change != null && change.index() > index;
        change = previous(view, change)) {
      if (change.deleted() || change.binding() != null) {
        binding = Objects.requireNonNullElse(change.binding(), Binding.NONE);
      }
    }
    return binding;
  }

  /// Returns an index at which the keys were as at this point.
  public static long indexOf(StateView view, HistoryPoint point) {
    Status status = requireEnabled(view);
    if (!point.isTime()) {
      if (point.value() > view.index()) {
        throw new HistoryUnavailableException(Reason.FUTURE_INDEX);
      }
      return point.value();
    }
    // The times in a provisional status are those from before the reservation.
    view.requireFree(HistoryTables.LOG, Bytes.EMPTY);
    if (point.value() < status.startMillis()) {
      throw new HistoryUnavailableException(Reason.NOT_RETAINED);
    }
    return point.value() >= status.lastMillis()
        ? view.index()
        : lastChangeUpTo(view, status.startIndex(), point.value());
  }

  /// A binary search, which relies on times that never decrease.
  private static long lastChangeUpTo(StateView view, long startIndex, long millis) {
    long low = startIndex;
    long high = view.index();
    while (low < high) {
      long middle = (low + high + 1) >>> 1;
      TreeScan<UndoRecord> scan = view.everything(HistoryTables.LOG, WatchSet.NONE);
      scan.skipTo(Index.sequenceKey(middle));
      UndoRecord next = scan.next();
      if (next != null && next.timeMillis() <= millis) {
        low = next.index();
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /// The last change of a key; null if it is not retained.
  ///
  /// @param entry the result of that change; null if the key does not exist
  static @Nullable UndoRecord newest(StateView view, Key key, @Nullable KvEntry entry) {
    return entry == null
        ? view.least(HistoryTables.BY_KEY, HistoryTables.idsOf(key)).orElse(null)
        : changeAt(view, key, entry.modifyIndex());
  }

  /// The preceding change of the same key; null if it is not retained.
  static @Nullable UndoRecord previous(StateView view, UndoRecord change) {
    return changeAt(view, change.key(), change.previousIndex());
  }

  static @Nullable UndoRecord changeAt(StateView view, Key key, long index) {
    return view.first(HistoryTables.LOG, HistoryTables.position(index, key), WatchSet.NONE)
        .orElse(null);
  }

  /// Requires that each key with the prefix that changed after the index has a retained change.
  static void requireAllChangedKeys(StateView view, Key prefix, long index) {
    requireRetained(view, index);
    if (Gap.hidesKeys(view, prefix, index)) {
      throw new HistoryUnavailableException(Reason.NOT_RETAINED);
    }
    TreeScan<KvEntry> scan = view.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    for (KvEntry entry = scan.nextChangedAfter(index);
        entry != null;
        entry = scan.nextChangedAfter(index)) {
      if (entry.modifyIndex() > index
          && isRecorded(view, entry.key())
          && newest(view, entry.key(), entry) == null) {
        throw new HistoryUnavailableException(Reason.NOT_RETAINED);
      }
    }
  }

  /// Requires that the history had started at the index, and was not pruned beyond it.
  public static void requireRetained(StateView view, long index) {
    if (index < requireEnabled(view).startIndex()) {
      throw new HistoryUnavailableException(Reason.NOT_RETAINED);
    }
  }

  private static Status requireEnabled(StateView view) {
    return status(view, WatchSet.NONE)
        .orElseThrow(() -> new HistoryUnavailableException(Reason.DISABLED));
  }
}
