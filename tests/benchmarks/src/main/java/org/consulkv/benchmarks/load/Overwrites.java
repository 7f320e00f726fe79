package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/// Transactions that overwrite random keys of a [LargeCluster], up to a given rate, until closed.
///
/// Threading: thread-safe.
final class Overwrites implements AutoCloseable {
  private static final int WRITERS = 3;

  /// A writer that is late catches up at most this much.
  private static final long MAX_DELAY_NANOS = 1_000_000_000;

  private final Threads threads = new Threads();
  private final LongAdder written = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final long startNanos = System.nanoTime();
  private volatile boolean closed;

  Overwrites(ServerProcess server, int keys, int keysPerSecond) {
    long intervalNanos = 1_000_000_000L * LargeCluster.TXN_SETS * WRITERS / keysPerSecond;
    for (int i = 0; i < WRITERS; i++) {
      long firstNanos = startNanos + intervalNanos * i / WRITERS;
      threads.start(() -> write(server, keys, firstNanos, intervalNanos));
    }
  }

  private void write(ServerProcess server, int keys, long firstNanos, long intervalNanos)
      throws IOException {
    var random = ThreadLocalRandom.current();
    try (var client = new RetryingClient(server)) {
      for (long due = firstNanos; !closed; ) {
        LockSupport.parkNanos(due - System.nanoTime());
        if (client.succeeds(
            LargeCluster.transaction(LargeCluster.TXN_SETS, _ -> random.nextInt(keys)))) {
          written.add(LargeCluster.TXN_SETS);
        } else {
          failed.increment();
        }
        due = Math.max(due + intervalNanos, System.nanoTime() - MAX_DELAY_NANOS);
      }
    }
  }

  /// The number of keys that were overwritten.
  long written() {
    return written.sum();
  }

  double keysPerSecond() {
    return written.sum() * 1e9 / (System.nanoTime() - startNanos);
  }

  /// The number of transactions that failed.
  long failed() {
    return failed.sum();
  }

  @Override
  public void close() throws IOException {
    closed = true;
    threads.join();
  }
}
