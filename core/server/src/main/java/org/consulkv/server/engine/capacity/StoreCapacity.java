package org.consulkv.server.engine.capacity;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Heap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Estimates how many bytes of rows this server can store.
///
/// The [MemoryPlan] gives rows 60 % of the heap, or 40 % if there are other servers: a server that
/// installs their snapshot holds two states for a moment. The capacity is smaller if a full garbage
/// collection has shown that other objects need more than their share. Only then does this class
/// start full collections, to see when they are gone: a healthy server is never paused.
///
/// Threading: guarded by its own lock.
public final class StoreCapacity {
  private static final Logger LOG = LoggerFactory.getLogger(StoreCapacity.class);

  /// Percentage of the heap that live objects may use. The rest is for requests, new objects and
  /// the garbage collector.
  private static final int USABLE = 80;

  /// The least percentage of the heap that is left to everything but rows.
  private static final int OTHER = USABLE - MemoryPlan.STATE_PERCENT;

  /// The heap is not inspected while the rows use less than this fraction of it.
  private static final int SMALL = 8;

  /// A warning is logged when the rows use this percentage of the capacity.
  private static final int WARNING = 80;

  private static final int WARNING_OVER = 70;

  /// From this percentage of a reduced capacity on, it is confirmed by a garbage collection.
  private static final int REMEASURE_PERCENT = 90;

  /// Minimum interval between these collections. It is doubled each time a collection changes
  /// nothing.
  private static final Duration COLLECTION_INTERVAL = Duration.ofSeconds(30);

  private static final Duration COLLECTION_INTERVAL_MAX = Duration.ofMinutes(30);

  /// The interval after deletions: only a collection shows how much they freed.
  private static final Duration COLLECTION_INTERVAL_AFTER_DELETIONS = Duration.ofSeconds(2);

  private final Heap heap;
  private final MemoryPlan plan;
  private final LongSupplier rowBytes;
  private final BooleanSupplier alone;
  private final Clock clock;
  private final long leastOther;
  private long rowsBefore;
  private long liveBefore;
  private boolean observed;
  private long other;
  private boolean collected;
  private long collectedNanos;
  private long collectedRows;
  private long collectedCapacity;
  private Duration collectionInterval = COLLECTION_INTERVAL;
  private boolean warned;

  /// @param rowBytes returns the size of all rows in bytes
  /// @param alone returns whether this is the only server
  public StoreCapacity(
      Heap heap, MemoryPlan plan, LongSupplier rowBytes, BooleanSupplier alone, Clock clock) {
    this.alone = alone;
    this.heap = heap;
    this.plan = plan;
    this.rowBytes = rowBytes;
    this.clock = clock;
    this.leastOther = heap.maxBytes() / 100 * OTHER;
    this.other = leastOther;
  }

  /// Returns the capacity in bytes, measured again if the state is large. Runs a garbage collection
  /// if other objects seem to leave no room and this was not confirmed recently.
  public long measure() {
    return measure(0);
  }

  /// As [#measure()], to decide whether `addedBytes` fit beside the rows. So a large write is not
  /// refused because of objects that were in memory only during the last collection.
  synchronized long measure(long addedBytes) {
    long rows = rowBytes.getAsLong();
    if (rows >= heap.maxBytes() / SMALL) {
      observe(rows);
      if (other > leastOther && rows + addedBytes >= known() / 100 * REMEASURE_PERCENT) {
        collectIfDue(rows);
      } else if (differsFrom(collectedCapacity)) {
        collectionInterval = COLLECTION_INTERVAL;
      }
    }
    rowsBefore = rows;
    warn(rows);
    return known();
  }

  /// Returns the last measured capacity in bytes.
  public synchronized long known() {
    long room = Math.max(0, heap.maxBytes() / 100 * USABLE - other);
    boolean isAlone = alone.getAsBoolean();
    return Math.min(plan.stateBytes(isAlone), isAlone ? room : room * 2 / 3);
  }

  /// The size of all rows in bytes.
  public long used() {
    return rowBytes.getAsLong();
  }

  /// Updates the estimate after a garbage collection. The rows may have grown since, so the smaller
  /// of both sizes is the safe one. A collection before the first call is ignored, because the size
  /// of the rows at that time is unknown.
  private void observe(long rows) {
    long live = heap.liveBytes();
    if (observed && live != liveBefore) {
      other = Math.max(leastOther, live - Math.min(rows, rowsBefore));
    }
    observed = true;
    liveBefore = live;
  }

  private void collectIfDue(long rows) {
    long now = clock.nanos();
    boolean deleted = rows < collectedRows - heap.maxBytes() / 100;
    Duration interval = deleted ? COLLECTION_INTERVAL_AFTER_DELETIONS : collectionInterval;
    if (collected && now - collectedNanos < interval.toNanos()) {
      return;
    }
    long before = known();
    heap.collect();
    collected = true;
    collectedNanos = clock.nanos();
    collectedRows = rows;
    rowsBefore = rows;
    observe(rows);
    collectedCapacity = known();
    Duration longer = Durations.multiply(collectionInterval, 2);
    collectionInterval =
        differsFrom(before)
            ? COLLECTION_INTERVAL
            : longer.compareTo(COLLECTION_INTERVAL_MAX) < 0 ? longer : COLLECTION_INTERVAL_MAX;
  }

  /// Whether the capacity differs from `earlier` by more than one percent of the heap.
  private boolean differsFrom(long earlier) {
    return Math.abs(known() - earlier) > heap.maxBytes() / 100;
  }

  private void warn(long rows) {
    long percent = rows * 100 / Math.max(1, known());
    if (!warned && percent >= WARNING) {
      warned = true;
      LOG.atWarn()
          .addKeyValue("used_bytes", rows)
          .addKeyValue("capacity_bytes", known())
          .log("memory is nearly full, writes will be refused: delete data or raise -Xmx");
    } else if (warned && percent < WARNING_OVER) {
      warned = false;
      LOG.atInfo()
          .addKeyValue("used_bytes", rows)
          .addKeyValue("capacity_bytes", known())
          .log("memory is no longer nearly full");
    }
  }
}
