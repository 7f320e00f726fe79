package org.consulkv.state.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Change;
import org.consulkv.state.Index;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.history.HistoryUsage.Eviction;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.HeldLocks;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;
import org.jspecify.annotations.Nullable;

/// Adds and drops changes for one command, and keeps the totals. The changes of a key are always
/// dropped from the oldest on.
///
/// Threading: confined to the apply thread.
final class HistoryEdit {
  /// The latest changes are not evicted while they fit into this part of the limit, so that the
  /// recent past of all keys is complete.
  static final int RECENT_DIVISOR = 4;

  /// A stamp may be this much older than the last one without indicating a jump of the clock.
  private static final long MAX_SKEW_MILLIS = 60_000;

  /// More than the keys that one transaction can renew or bind without changing them.
  private static final int MAX_RENEWALS = 65_536;

  private final Transaction txn;
  private final HistoryUsage usage;
  private HistoryRetention retention;
  private long bytes;
  private long startIndex;
  private long startMillis;
  private long lastMillis;
  private long evictableIndex;

  /// The memory of the changes that the current command has added.
  private long addedBytes;

  /// Covers the last deletions of the current command that were not recorded; not stored yet.
  private @Nullable Gap unrecorded;

  /// The TTLs that the current command has replaced; null until they are needed.
  private @Nullable Map<Key, Long> replacedTtls;

  /// The bindings that the current command has replaced; null until they are needed.
  private @Nullable Map<Key, Binding> replacedBindings;

  /// The sessions that the current command has ended, and that delete their keys; null until they
  /// are needed.
  private @Nullable Set<SessionId> endedSessions;

  HistoryEdit(Transaction txn, HistoryUsage usage, HistoryTables.Status status) {
    this.txn = txn;
    retention = status.retention();
    bytes = status.bytes();
    startIndex = status.startIndex();
    startMillis = status.startMillis();
    lastMillis = status.lastMillis();
    evictableIndex = status.evictableIndex();
    this.usage = usage;
    usage.load(txn, evictableIndex);
  }

  /// Records what the current command did to a key. Call it once for each key. A command records no
  /// more than the history can hold, which bounds its memory.
  void add(Key key, @Nullable KvEntry before, boolean deleted, Stamp stamp, String message) {
    advanceTime(stamp);
    UndoRecord newest = HistoryQueries.newest(txn, key, before);
    if (addedBytes > retention.maxBytes()) {
      dropChain(newest);
      if (deleted) {
        addUnrecordedDeletion(key);
      }
      return;
    }
    long sequence = newest == null ? 1 : newest.sequence() + 1;
    long previousIndex =
        before != null ? before.modifyIndex() : newest != null ? newest.index() : 0;
    var change =
        new UndoRecord(
            key,
            sequence,
            txn.index(),
            previousIndex,
            lastMillis,
            stamp.author(),
            stamp.authorName(),
            message,
            before,
            formerTtlNanos(key),
            deletedBinding(key),
            deleted,
            wasEphemeral(before));
    txn.put(HistoryTables.CHANGES, change);
    bytes += change.bytes();
    addedBytes += change.bytes();
    if (change.index() <= evictableIndex) {
      usage.add(change);
    }
    if (sequence > retention.maxVersions()) {
      dropVersion(change, sequence - retention.maxVersions());
    }
    trim();
  }

  /// Whether the deletions of these entries fit into what the command may still record.
  boolean hasRoomFor(Iterable<KvEntry> deleted, Stamp stamp) {
    long needed = addedBytes;
    for (KvEntry entry : deleted) {
      needed +=
          UndoRecord.bytes(entry.key(), stamp.author(), stamp.authorName(), stamp.message(), entry);
      if (needed > retention.maxBytes()) {
        return false;
      }
    }
    return true;
  }

  /// Replaces the history of a deleted tree by one gap, without visiting its keys. The command
  /// records nothing further.
  void addUnrecordedTree(Key prefix, Stamp stamp) {
    advanceTime(stamp);
    addedBytes = Long.MAX_VALUE / 2;
    List<UndoRecord> below = new ArrayList<>();
    txn.everything(HistoryTables.LOG, WatchSet.NONE)
        .forEach(change -> {
          if (change.key().encoded().startsWith(prefix.encoded())) {
            below.add(change);
          }
        });
    below.forEach(this::drop);
    put(new Gap(prefix, true, txn.index(), lastMillis));
  }

  private void advanceTime(Stamp stamp) {
    if (stamp.timeMillis() >= startMillis && stamp.timeMillis() < lastMillis - MAX_SKEW_MILLIS) {
      rewind(stamp.timeMillis());
    }
    lastMillis = Math.max(lastMillis, stamp.timeMillis());
  }

  /// Corrects the times that a clock recorded while it was ahead. Otherwise all later changes would
  /// get its time, because times never decrease along the history.
  private void rewind(long nowMillis) {
    txn.everything(HistoryTables.LOG, WatchSet.NONE).toList().stream()
        .filter(change -> change.timeMillis() > nowMillis)
        .forEach(change -> txn.put(HistoryTables.CHANGES, change.withTime(nowMillis)));
    txn.rows(Gap.TABLE).toList().stream()
        .filter(gap -> gap.timeMillis() > nowMillis)
        .forEach(
            gap -> txn.put(Gap.TABLE, new Gap(gap.key(), gap.isPrefix(), gap.index(), nowMillis)));
    usage.clear();
    usage.load(txn, evictableIndex);
    lastMillis = nowMillis;
  }

  /// Whether an entry from before the current command was to end with its session.
  private boolean wasEphemeral(@Nullable KvEntry before) {
    if (before == null || before.holder() == null || txn.version() < StateVersion.EPHEMERAL_KEYS) {
      return false;
    }
    if (txn.first(SessionTable.ID, before.holder()).isPresent()) {
      return HeldLocks.isEphemeral(txn, before);
    }
    if (endedSessions == null) {
      endedSessions = new HashSet<>();
      for (Change change : txn.changesOfCommand(SessionTable.TABLE, _ -> true)) {
        if (change.before() instanceof Session ended
            && ended.behavior() == Session.Behavior.DELETE) {
          endedSessions.add(ended.id());
        }
      }
    }
    return endedSessions.contains(before.holder());
  }

  /// The TTL that a key had before the current command.
  private long formerTtlNanos(Key key) {
    if (txn.lastIndex(ExpiryTables.DEADLINES) == 0) {
      return 0;
    }
    if (replacedTtls == null) {
      replacedTtls =
          readReplaced(
              ExpiryTables.DEADLINES,
              row -> row instanceof ExpiryTables.Deadline before ? before.ttlNanos() : 0L);
    }
    Long replaced = replacedTtls.get(key);
    return replaced != null ? replaced : KvQueries.details(txn, key).ttl().toNanos();
  }

  /// The checks of a key that the current command has deleted, even if it created the key again.
  private @Nullable Binding deletedBinding(Key key) {
    if (txn.lastIndex(BindingTables.BINDINGS) != txn.index()
        || KvApply.entry(txn, key)
            .filter(entry -> entry.createIndex() != txn.index())
            .isPresent()) {
      return null;
    }
    if (replacedBindings == null) {
      replacedBindings =
          readReplaced(
              BindingTables.BINDINGS,
              row ->
                  row instanceof BindingTables.BoundKey before ? before.binding() : Binding.NONE);
    }
    Binding replaced = replacedBindings.getOrDefault(key, Binding.NONE);
    return replaced.isEmpty() ? null : replaced;
  }

  /// Reads the rows that the current command has replaced in a table by key. They change in the
  /// same order as their keys, of which only the first are recorded.
  private <V> Map<Key, V> readReplaced(Table<?> table, Function<@Nullable Object, V> value) {
    long limit = retention.maxBytes() / UndoRecord.OVERHEAD_BYTES + MAX_RENEWALS;
    Map<Key, V> replaced = new HashMap<>();
    for (Change change : txn.changesOfCommand(table, _ -> true)) {
      replaced.putIfAbsent(new Key(change.key()), value.apply(change.before()));
      if (replaced.size() > limit) {
        break;
      }
    }
    return replaced;
  }

  /// Widens the gap while no key is left under it, so that a deleted tree needs only one.
  private void addUnrecordedDeletion(Key key) {
    Gap last = unrecorded;
    if (last != null) {
      int mismatch = Arrays.mismatch(last.key().encoded().shared(), key.encoded().shared());
      Bytes common = mismatch < 0 ? key.encoded() : key.encoded().slice(0, mismatch);
      if (txn.least(KvTable.ID, common).isEmpty()) {
        unrecorded = new Gap(new Key(common), true, txn.index(), lastMillis);
        return;
      }
      put(last);
      trim();
    }
    unrecorded = new Gap(key, false, txn.index(), lastMillis);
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

  /// Drops all changes of a key.
  void purge(Key key) {
    UndoRecord newest = newest(key);
    dropChain(newest);
    if (newest != null && newest.deleted()) {
      put(gapOf(newest));
    }
  }

  private @Nullable UndoRecord newest(Key key) {
    return HistoryQueries.newest(txn, key, KvApply.entry(txn, key).orElse(null));
  }

  private void dropChain(@Nullable UndoRecord newest) {
    List<UndoRecord> chain = new ArrayList<>();
    for (UndoRecord next = newest; next != null; next = HistoryQueries.previous(txn, next)) {
      chain.add(next);
    }
    chain.reversed().forEach(this::drop);
  }

  void setRetention(HistoryRetention next) {
    retention = next;
    List<UndoRecord> all = txn.everything(HistoryTables.LOG, WatchSet.NONE).toList();
    Map<Key, Long> lastSequence = new HashMap<>();
    all.forEach(change -> lastSequence.put(change.key(), change.sequence()));
    for (UndoRecord change : all) {
      if (lastSequence.getOrDefault(change.key(), 0L) - change.sequence() >= next.maxVersions()) {
        drop(change);
      }
    }
  }

  /// Evicts from the prefixes that use the most until the rest fits into the limit.
  private void trim() {
    if (bytes - usage.bytes() > retention.maxBytes() / RECENT_DIVISOR) {
      makeOldestEvictable();
    }
    while (bytes > retention.maxBytes()) {
      switch (usage.next()) {
        case Eviction.Change(UndoRecord change) -> evict(change);
        case Eviction.Gaps(Key prefix, List<Gap> gaps) -> merge(prefix, gaps);
      }
    }
  }

  /// Advances by whole commands.
  private void makeOldestEvictable() {
    TreeScan<UndoRecord> recent = txn.everything(HistoryTables.LOG, WatchSet.NONE);
    recent.skipTo(Index.sequenceKey(evictableIndex + 1));
    for (UndoRecord next = recent.next(); next != null; next = recent.next()) {
      if (next.index() > evictableIndex
          && bytes - usage.bytes() <= retention.maxBytes() / RECENT_DIVISOR) {
        return;
      }
      evictableIndex = next.index();
      usage.add(next);
    }
  }

  /// A later change of the key shows by its `previousIndex` that this one is missing.
  private void evict(UndoRecord change) {
    drop(change);
    if (change.deleted() && newest(change.key()) == null) {
      put(gapOf(change));
    }
  }

  private void merge(Key prefix, List<Gap> gaps) {
    Gap last = gaps.stream().max(Comparator.comparingLong(Gap::index)).orElseThrow();
    gaps.forEach(this::drop);
    if (gaps.size() == 1) {
      startAfter(last.index(), last.timeMillis()); // the limit has no room for a single gap
    } else {
      put(new Gap(prefix, true, last.index(), last.timeMillis()));
    }
  }

  private static Gap gapOf(UndoRecord deletion) {
    return new Gap(deletion.key(), false, deletion.index(), deletion.timeMillis());
  }

  private void put(Gap gap) {
    Optional<Gap> old = txn.first(Gap.ID, gap.id());
    if (old.isEmpty() || old.get().index() < gap.index()) {
      old.ifPresent(this::drop);
      txn.put(Gap.TABLE, gap);
      usage.add(gap);
      bytes += gap.bytes();
    }
  }

  /// Drops at most `limit` changes and as many gaps, up to and including a time.
  void prune(long upToMillis, int limit) {
    for (int i = 0; i < limit; i++) {
      Optional<UndoRecord> change =
          txn.least(HistoryTables.LOG, Bytes.EMPTY).filter(old -> old.timeMillis() <= upToMillis);
      Optional<Gap> gap =
          txn.least(Gap.BY_INDEX, Bytes.EMPTY).filter(old -> old.timeMillis() <= upToMillis);
      if (change.isEmpty() && gap.isEmpty()) {
        return;
      }
      change.ifPresent(old -> {
        drop(old);
        startAfter(old.index(), old.timeMillis());
      });
      gap.ifPresent(old -> {
        drop(old);
        startAfter(old.index(), old.timeMillis());
      });
    }
  }

  private void startAfter(long index, long timeMillis) {
    startIndex = Math.max(startIndex, index);
    startMillis = Math.max(startMillis, timeMillis);
  }

  private void drop(UndoRecord change) {
    txn.remove(HistoryTables.CHANGES, change);
    bytes -= change.bytes();
    if (change.index() <= evictableIndex) {
      usage.remove(change);
    }
  }

  private void drop(Gap gap) {
    txn.remove(Gap.TABLE, gap);
    bytes -= gap.bytes();
    usage.remove(gap);
  }

  void finish() {
    if (unrecorded != null) {
      put(unrecorded);
    }
    trim();
    txn.put(
        HistoryTables.STATUS,
        new HistoryTables.Status(
            retention, bytes, startIndex, startMillis, lastMillis, evictableIndex, txn.index()));
  }
}
