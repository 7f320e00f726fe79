package org.consulkv.server.engine.capacity;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.consulkv.ports.Heap;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;

/// Keeps the resident memory of an agent in proportion to its live data. The serial collector lets
/// the old generation grow to the maximum of the heap before it collects it. Concurrent collectors
/// return memory by themselves, and are left alone.
///
/// A large heap is not trimmed, because the pause could cause an election.
///
/// Threading: confined to the timer thread.
public final class HeapTrimmer {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /// Garbage that is always tolerated; more than the young generation holds.
  private static final long MIN_GARBAGE_BYTES = 48L << 20;

  /// With more live data, the pause of a full collection comes close to the election timeout.
  private static final long MAX_LIVE_BYTES = 128L << 20;

  /// Rows take about twice their encoded size on the heap.
  private static final long MAX_ROW_BYTES = MAX_LIVE_BYTES / 2;

  private final Heap heap;
  private final LongSupplier rowBytes;

  private HeapTrimmer(Heap heap, LongSupplier rowBytes) {
    this.heap = heap;
    this.rowBytes = rowBytes;
  }

  /// Checks the heap periodically, as long as the timers run.
  ///
  /// @param rowBytes returns the size of the replicated state; 0 on a client agent
  public static void start(Heap heap, LongSupplier rowBytes, Timers timers) {
    PeriodicTask.every("heap_trimmer", timers, INTERVAL, new HeapTrimmer(heap, rowBytes)::check)
        .startAfter(INTERVAL);
  }

  private void check() {
    long used = heap.usedBytes();
    if (used > MIN_GARBAGE_BYTES && rowBytes.getAsLong() <= MAX_ROW_BYTES && !heap.isConcurrent()) {
      long live = heap.liveBytes();
      if (live <= MAX_LIVE_BYTES && used - live > Math.max(MIN_GARBAGE_BYTES, live)) {
        heap.collect();
      }
    }
  }
}
