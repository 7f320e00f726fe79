package org.consulkv.http.listener;

import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory of the HTTP/2 streams that do not count as connections of their client.
///
/// Threading: thread-safe.
public final class StreamBudget {
  /// Streams of all agents in this process, which share one heap.
  public static final StreamBudget PROCESS =
      new StreamBudget(shareOf(Runtime.getRuntime().maxMemory()));

  private final long limitBytes;
  private final AtomicLong heldBytes = new AtomicLong();

  StreamBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// A small heap has less to spare: the agent's own objects and the collector's free regions do
  /// not shrink with it.
  static long shareOf(long heapBytes) {
    return Math.max(heapBytes / 32, (heapBytes - (96L << 20)) / 6);
  }

  /// Counts the bytes if they fit.
  boolean tryAcquire(long bytes) {
    if (heldBytes.addAndGet(bytes) > limitBytes) {
      release(bytes);
      return false;
    }
    return true;
  }

  void release(long bytes) {
    heldBytes.addAndGet(-bytes);
  }

  long heldBytes() {
    return heldBytes.get();
  }
}
