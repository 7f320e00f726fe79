package org.consulkv.faults.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;

/// Measures the time until writes succeed.
///
/// Threading: confined to its creator.
public final class WriteAvailability {
  private static final long PROBE_EVERY_MILLIS = 25;
  private static final Duration PROBE = Duration.ofSeconds(10);
  private static final AtomicLong keys = new AtomicLong();

  private WriteAvailability() {}

  /// Waits until each of these nodes has acknowledged a write that was sent after this call. Writes
  /// are sent continuously, without waiting for the outcome of previous ones.
  ///
  /// @return the longest time of all nodes
  /// @throws AssertionError if a node accepts no write
  public static Duration untilAllTakeWrites(List<Node> nodes) {
    long start = System.nanoTime();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Probe> probes = nodes.stream().map(node -> new Probe(node, executor)).toList();
      long last = start;
      for (Probe probe : probes) {
        last = Math.max(last, probe.await(start + TimeLimits.HANG.toNanos()));
      }
      executor.shutdownNow();
      return Duration.ofNanos(last - start);
    }
  }

  private static final class Probe {
    private final Node node;
    private final CountDownLatch written = new CountDownLatch(1);
    private volatile long writtenNanos;

    Probe(Node node, ExecutorService executor) {
      this.node = node;
      executor.execute(() -> ask(executor));
    }

    private void ask(ExecutorService executor) {
      try {
        do {
          executor.execute(this::write);
        } while (!written.await(PROBE_EVERY_MILLIS, TimeUnit.MILLISECONDS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (RejectedExecutionException over) {
        // An earlier write succeeded meanwhile.
      }
    }

    private void write() {
      String path = "/v1/kv/probe/" + keys.incrementAndGet();
      if (node.client().put(path, "", PROBE) instanceof Answer.Reply reply
          && reply.status() == 200) {
        synchronized (this) {
          writtenNanos = writtenNanos == 0 ? System.nanoTime() : writtenNanos;
        }
        written.countDown();
      }
    }

    long await(long deadlineNanos) {
      try {
        if (!written.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          throw new AssertionError(node.settings().name() + " takes no writes" + node.tail());
        }
        return writtenNanos;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted", e);
      }
    }
  }
}
