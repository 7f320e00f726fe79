package org.consulkv.state.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.kv.ExpiryTables.Deadline;
import org.consulkv.state.kv.ExpiryTables.LoggedClock;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Changes the deadlines of keys and the logged clock.
public final class ExpiryApply {
  private ExpiryApply() {}

  /// Adds the time since the previous reading if both are from the same process.
  ///
  /// A reading can be delayed while another leader sets deadlines. Time that is measured from it
  /// would make those keys expire early. So the clock only continues from a reading that was taken
  /// after the last one of another process, or a restore, was applied.
  public static void advanceClock(Transaction txn, Stamp.ClockReading reading) {
    LoggedClock old =
        txn.first(ExpiryTables.SINGLETON, Bytes.EMPTY)
            .orElseGet(() -> new LoggedClock(0, 0, 0, 0, 0));
    boolean comparable = old.source() == reading.source() && old.index() > txn.restoreIndex();
    long nanos = comparable ? Math.max(old.readingNanos(), reading.nanos()) : reading.nanos();
    long awaited = comparable ? old.awaitedIndex() : Math.max(old.index(), txn.restoreIndex());
    long passed =
        awaited == 0 ? nanos - old.readingNanos() : unloggedNanos(txn, old, reading.predecessor());
    txn.put(
        ExpiryTables.CLOCK,
        new LoggedClock(
            old.elapsedNanos() + passed,
            reading.source(),
            nanos,
            reading.appliedIndex() >= awaited ? 0 : awaited,
            txn.index()));
  }

  /// The time that the previous leader would have added with one more reading.
  private static long unloggedNanos(
      Transaction txn, LoggedClock old, Stamp.@Nullable Predecessor predecessor) {
    boolean running = old.awaitedIndex() == 0 && old.index() > txn.restoreIndex();
    return running && predecessor != null && predecessor.source() == old.source()
        ? Math.max(0, predecessor.nanos() - old.readingNanos())
        : 0;
  }

  /// @param ttl zero for the one that the key has
  static KvOutcome renew(Transaction txn, Key key, Duration ttl) {
    Optional<KvEntry> entry = KvApply.entry(txn, key);
    if (entry.isEmpty()) {
      return new KvOutcome.Refused(KvOutcome.Reason.KEY_MISSING);
    }
    long ttlNanos =
        ttl.isZero()
            ? txn.first(ExpiryTables.ID, key).map(Deadline::ttlNanos).orElse(0L)
            : ttl.toNanos();
    if (ttlNanos == 0) {
      return new KvOutcome.Refused(KvOutcome.Reason.NO_TTL);
    }
    long dueNanos = ExpiryTables.elapsedNanos(txn) + ttlNanos;
    txn.put(
        ExpiryTables.DEADLINES, new Deadline(entry.get().key(), ttlNanos, dueNanos, txn.index()));
    return KvOutcome.DONE;
  }

  static void removeDeadline(Transaction txn, Key key) {
    if (txn.lastIndex(ExpiryTables.DEADLINES) != 0) {
      txn.first(ExpiryTables.ID, key)
          .ifPresent(deadline -> txn.remove(ExpiryTables.DEADLINES, deadline));
    }
  }

  /// The keys that have expired, the earliest first.
  static List<Key> due(StateView view, int limit) {
    long nowNanos = ExpiryTables.elapsedNanos(view);
    List<Key> keys = new ArrayList<>();
    TreeScan<Deadline> scan = view.everything(ExpiryTables.DUE, WatchSet.NONE);
    for (Deadline next = scan.next();
        next != null && next.dueNanos() <= nowNanos && keys.size() < limit;
        next = scan.next()) {
      keys.add(next.key());
    }
    return keys;
  }
}
