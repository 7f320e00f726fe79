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
  /// @param toleratedBytes garbage that causes no collection; more than the young generation holds
  /// @param interval the time between checks, in which the old generation grows unchecked
  public record Limits(long toleratedBytes, Duration interval) {
    /// Also for `-dev`.
    public static final Limits SERVER = new Limits(48L << 20, Duration.ofSeconds(30));

    /// The young generation is smaller than that of `-dev`, so it overflows sooner.
    public static final Limits CLIENT_AGENT = new Limits(16L << 20, Duration.ofSeconds(10));
  }

  /// With more live data, the pause of a full collection comes close to the election timeout.
  private static final long MAX_LIVE_BYTES = 128L << 20;

  /// Rows take about twice their encoded size on the heap.
  private static final long MAX_ROW_BYTES = MAX_LIVE_BYTES / 2;

  private final Heap heap;
  private final LongSupplier rowBytes;
  private final long toleratedBytes;

  private HeapTrimmer(Heap heap, LongSupplier rowBytes, long toleratedBytes) {
    this.heap = heap;
    this.toleratedBytes = toleratedBytes;
    this.rowBytes = rowBytes;
  }

  /// Checks the heap periodically, as long as the timers run.
  ///
  /// @param rowBytes returns the size of the replicated state; 0 on a client agent
  public static void start(Heap heap, LongSupplier rowBytes, Limits limits, Timers timers) {
    var trimmer = new HeapTrimmer(heap, rowBytes, limits.toleratedBytes());
    PeriodicTask.every("heap_trimmer", timers, limits.interval(), trimmer::check)
        .startAfter(limits.interval());
  }

  private void check() {
    long used = heap.usedBytes();
    if (used > toleratedBytes && rowBytes.getAsLong() <= MAX_ROW_BYTES && !heap.isConcurrent()) {
      long live = heap.liveBytes();
      if (live <= MAX_LIVE_BYTES && used - live > Math.max(toleratedBytes, live)) {
        heap.collect();
      }
    }
  }
}
