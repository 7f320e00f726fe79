package org.consulkv.app;

import java.io.IOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.base.file.FileThreads;
import org.consulkv.ports.AsyncErrors;

/// Starts the threads that the JDK would start on first use, and keeps them. At the limit on
/// threads, that use would fail: starting a virtual thread throws an [Error], waking one blocks the
/// caller, and the poller of sockets stays broken for ever.
final class JdkThreads {
  /// Carriers that replace those which block in a name lookup or on a pipe. The JDK allows 256, and
  /// they would never end, because the scheduler is kept busy.
  private static final int SPARE_CARRIERS = 64;

  /// The scheduler of virtual threads ends its carriers after 30 s without a task.
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(20);

  private static final Duration MAX_SPIN = Duration.ofMillis(100);

  private JdkThreads() {}

  /// Call it before the first virtual thread starts. It does not block.
  static void start() {
    int carriers =
        Integer.getInteger(
            "jdk.virtualThreadScheduler.parallelism", Runtime.getRuntime().availableProcessors());
    System.getProperties()
        .putIfAbsent(
            "jdk.virtualThreadScheduler.maxPoolSize", Integer.toString(carriers + SPARE_CARRIERS));
    var missing = new AtomicInteger(carriers);
    long endNanos = System.nanoTime() + MAX_SPIN.toNanos();
    for (int i = 0; i < carriers; i++) {
      Thread.startVirtualThread(() -> occupyCarrier(missing, endNanos));
    }
    Thread.ofVirtual().name("keep-carriers").start(JdkThreads::keep);
  }

  /// Keeps its carrier until all others have one, so that the scheduler has to start each of them.
  private static void occupyCarrier(AtomicInteger missing, long endNanos) {
    missing.decrementAndGet();
    while (missing.get() > 0 && System.nanoTime() - endNanos < 0) {
      Thread.onSpinWait();
    }
  }

  private static void keep() {
    // One thread runs the timeouts of all futures.
    new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MILLISECONDS).join();
    FileThreads.keepOneThread();
    try (Selector selector = Selector.open()) {
      int _ = selector.select(1); // starts the poller
    } catch (IOException e) {
      AsyncErrors.report(e);
    }
    while (true) {
      LockSupport.parkNanos(KEEP_ALIVE.toNanos());
    }
  }
}
