package org.consulkv.server.memory;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Heap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Estimates how many bytes of rows this server can store.
///
/// The size of the rows is always known. The rest of the heap is estimated after each garbage
/// collection: the live heap at that time, minus the rows.
///
/// Threading: guarded by its own lock.
public final class StoreCapacity {
  private static final Logger LOG = LoggerFactory.getLogger(StoreCapacity.class);

  /// Percentage of the heap that live objects may use. The rest is for requests, new objects and
  /// the garbage collector.
  private static final int USABLE = 80;

  /// Assumed percentage of the heap for everything but rows, until it has been measured.
  private static final int ASSUMED_OTHER = 25;

  /// The least memory that everything but rows needs. It can seem to be less while rows share their
  /// parts, but they do not after a restart.
  private static final long MIN_OTHER_BYTES = 24L << 20;

  /// The heap is not inspected while the rows use less than this fraction of it.
  private static final int SMALL = 8;

  /// A warning is logged when the rows use this percentage of the capacity.
  private static final int WARNING = 80;

  private static final int WARNING_OVER = 70;

  /// From this percentage of the capacity on, the estimate is confirmed by a garbage collection.
  private static final int DOUBTFUL = 90;

  /// Minimum interval between these collections. It is doubled each time a collection changes
  /// nothing.
  private static final Duration COLLECTION_INTERVAL = Duration.ofSeconds(30);

  private static final Duration COLLECTION_INTERVAL_MAX = Duration.ofMinutes(30);

  /// The interval after deletions: only a collection shows how much they freed.
  private static final Duration COLLECTION_INTERVAL_AFTER_DELETIONS = Duration.ofSeconds(2);

  private final Heap heap;
  private final LongSupplier rowBytes;
  private final Clock clock;
  private long rowsBefore;
  private long liveBefore;
  private boolean observed;
  private long other;
  private boolean collected;
  private long collectedNanos;
  private long collectedRows;
  private Duration collectionInterval = COLLECTION_INTERVAL;
  private boolean warned;

  /// @param rowBytes returns the size of all rows in bytes
  public StoreCapacity(Heap heap, LongSupplier rowBytes, Clock clock) {
    this.heap = heap;
    this.rowBytes = rowBytes;
    this.clock = clock;
    this.other = heap.maxBytes() / 100 * ASSUMED_OTHER;
  }

  /// Returns the capacity in bytes, measured again if the state is large. Runs a garbage collection
  /// if the state seems full and this was not confirmed recently.
  public synchronized long measure() {
    long rows = rowBytes.getAsLong();
    if (rows >= heap.maxBytes() / SMALL) {
      observe(rows);
      if (rows >= known() / 100 * DOUBTFUL) {
        collectIfDue(rows);
      } else {
        collectionInterval = COLLECTION_INTERVAL;
      }
    }
    rowsBefore = rows;
    warn(rows);
    return known();
  }

  /// Returns the last measured capacity in bytes.
  public synchronized long known() {
    return Math.max(0, heap.maxBytes() / 100 * USABLE - other);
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
      long least = Math.min(MIN_OTHER_BYTES, heap.maxBytes() / 100 * ASSUMED_OTHER);
      other = Math.max(least, live - Math.min(rows, rowsBefore));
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
    boolean capacityChanged = Math.abs(known() - before) > heap.maxBytes() / 100;
    Duration longer = Durations.multiply(collectionInterval, 2);
    collectionInterval =
        capacityChanged
            ? COLLECTION_INTERVAL
            : longer.compareTo(COLLECTION_INTERVAL_MAX) < 0 ? longer : COLLECTION_INTERVAL_MAX;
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
