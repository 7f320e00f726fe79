package org.consulkv.state.activity;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.ActivityStatus.Mark;
import org.consulkv.state.radix.TreeScan;

/// Adds and drops rows of the activity log, and keeps its totals.
///
/// In a plain queue, one flapping check or the failure of a rack would push out everything that
/// happened before, which is what an operator then needs. So the log has two parts, each a queue. A
/// new row gets _priority_ unless its subject, or the whole cluster, has had its quota in the
/// present interval of ten minutes. Otherwise it is _ordinary_. Either part may use all the memory.
///
/// A caller can use up the quota with subjects that it invents, so the rows of others may be
/// ordinary too. [FairEviction] protects these. Before [StateVersion#FAIR_ACTIVITY], the part with
/// more than half of a full log loses its oldest row instead.
///
/// **Invariant.** After [#save], the rows fit into `maxBytes`.
///
/// **Why a flood is harmless.** The quota of an interval is the 144th part of half the memory, and
/// a day has 144 intervals. The latest rows with priority are not evicted, up to half the memory.
/// So a row with priority stays for about a day, whatever follows. Rows about the cluster itself
/// are rare and explain the others, so only the quota of their subject applies to them.
///
/// **Ids.** A reader's position is the id of a row, and it may take that to a cluster that has
/// replaced this one. If both counted from 1, it would skip rows there without noticing. So a log
/// begins at the time in microseconds, and skips to that time after a recovery, which may have lost
/// its end. No cluster adds a million rows a second, so a foreign position is before the start or
/// after the end. A wrong clock only changes which of the two.
///
/// The constants decide what is stored, so other values need a new state version.
///
/// Threading: confined to the apply thread.
final class ActivityLog {
  private static final long INTERVAL_MILLIS = Duration.ofMinutes(10).toMillis();
  private static final int INTERVALS_PER_DAY = 144;

  /// The most rows with priority that one subject gets in an interval.
  private static final int SUBJECT_QUOTA = 12;

  /// Only so many of them may come from the second half of the interval's quota, which a few
  /// flapping subjects would otherwise use up.
  private static final int FIRST_ROWS = 2;

  /// Bounds the rows that are visited to count those of a subject.
  private static final long MAX_INTERVAL_BYTES = 128 << 10;

  /// A [FairEviction] visits all rows, so it frees this part of the log at once.
  private static final int BATCH_DIVISOR = 16;

  private final Transaction txn;
  private final long nowMillis;
  private final long startId;
  private ActivityRetention retention;
  private Servers servers;
  private Mark last;
  private Mark dropped;
  private long priorityBytes;
  private long ordinaryBytes;
  private Mark interval;
  private long intervalBytes;

  ActivityLog(Transaction txn, ActivityStatus status) {
    this.txn = txn;
    // A command that was proposed before the upgrade was finalized may have no time.
    nowMillis = txn.timeMillis() == 0 ? status.last().timeMillis() : txn.timeMillis();
    retention = status.retention();
    servers = status.servers();
    boolean begins = status.index() == 0 && txn.version() >= StateVersion.UNIQUE_ACTIVITY_IDS;
    startId = begins ? idOfNow() : status.startId();
    last = begins ? new Mark(startId, nowMillis) : status.last();
    dropped = status.index() == 0 ? new Mark(0, nowMillis) : status.dropped();
    priorityBytes = status.priorityBytes();
    ordinaryBytes = status.ordinaryBytes();
    interval = status.interval();
    intervalBytes = status.intervalBytes();
  }

  private long idOfNow() {
    return TimeUnit.MILLISECONDS.toMicros(nowMillis);
  }

  void append(Transition change) {
    last = new Mark(last.id() + 1, nowMillis);
    if (interval.id() == 0 || Math.abs(nowMillis - interval.timeMillis()) >= INTERVAL_MILLIS) {
      interval = last;
      intervalBytes = 0;
    }
    int bytes = Activity.bytesOf(change);
    boolean isPriority = isWithinQuotas(change.subject(), bytes);
    txn.put(Activity.TABLE, new Activity(last.id(), txn.index(), nowMillis, isPriority, change));
    intervalBytes += isPriority ? bytes : 0;
    count(isPriority, bytes);
  }

  private boolean isWithinQuotas(Subject subject, int bytes) {
    long quota = Math.min(retention.maxBytes() / 2 / INTERVALS_PER_DAY, MAX_INTERVAL_BYTES);
    long needed = subject.kind().isOfCluster() ? 0 : intervalBytes + bytes;
    if (needed > quota) {
      return false;
    }
    int allowed = needed > quota / 2 ? FIRST_ROWS : SUBJECT_QUOTA;
    int used = 0;
    TreeScan<Activity> rows = Activity.from(txn, true, interval.id());
    for (Activity row = rows.next(); row != null && used < allowed; row = rows.next()) {
      used += subject.sharesQuotaWith(row.transition().subject()) ? 1 : 0;
    }
    return used < allowed;
  }

  /// Stores the present servers, and returns those that were stored before. A recovery leaves a
  /// gap.
  Servers replace(Servers present) {
    Servers before = servers;
    servers = present;
    if (present.isRecoveryOf(before)) {
      last = new Mark(Math.max(last.id() + 1, idOfNow()), nowMillis);
      dropped = last;
    }
    return before;
  }

  /// The time in which the log was disabled takes an id, so that its readers see a gap.
  void configure(ActivityRetention next) {
    if (next.isEnabled() && !retention.isEnabled()) {
      last = new Mark(last.id() + 1, nowMillis);
      dropped = last;
      servers = Servers.NONE;
    }
    retention = next;
  }

  void prune(long upToMillis, int limit) {
    for (int i = 0; i < limit; i++) {
      Activity oldest = Activity.oldest(txn).orElse(null);
      if (oldest == null || oldest.timeMillis() > upToMillis) {
        return;
      }
      drop(oldest);
    }
  }

  /// Removes rows without leaving a gap.
  void removeIf(Predicate<Activity> test) {
    txn.rows(Activity.TABLE).stream().filter(test).toList().forEach(this::remove);
  }

  /// Evicts rows until the rest fits, and stores the totals.
  void save() {
    if (bytes() > retention.maxBytes()) {
      evict();
    }
    txn.put(
        ActivityStatus.TABLE,
        new ActivityStatus(
            retention,
            servers,
            last,
            dropped,
            priorityBytes,
            ordinaryBytes,
            interval,
            intervalBytes,
            txn.index(),
            startId));
  }

  private void evict() {
    long maxBytes = retention.maxBytes();
    if (txn.version() < StateVersion.FAIR_ACTIVITY) {
      while (bytes() > maxBytes) {
        drop(Activity.oldest(txn, priorityBytes > ordinaryBytes).orElseThrow());
      }
      return;
    }
    var eviction = new FairEviction(txn, maxBytes);
    while (bytes() > maxBytes - maxBytes / BATCH_DIVISOR) {
      drop(eviction.removeNext());
    }
  }

  private long bytes() {
    return priorityBytes + ordinaryBytes;
  }

  private void drop(Activity row) {
    remove(row);
    dropped =
        new Mark(
            Math.max(dropped.id(), row.id()), Math.max(dropped.timeMillis(), row.timeMillis()));
  }

  private void remove(Activity row) {
    txn.remove(Activity.TABLE, row);
    count(row.isPriority(), -Activity.bytesOf(row.transition()));
  }

  private void count(boolean isPriority, int bytes) {
    if (isPriority) {
      priorityBytes += bytes;
    } else {
      ordinaryBytes += bytes;
    }
  }
}
