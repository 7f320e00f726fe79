package org.consulkv.base.thread;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The limit on threads and processes, such as `ulimit -u` or `pids.max` of a container. Both count
/// against the same limit.
public final class ThreadLimit {
  /// The reason in errors and in the output of checks.
  public static final String REACHED =
      "the limit on processes and threads is reached (ulimit -u, or pids.max of the container)";

  private static final long SMALL_STACK_BYTES = 256 * 1024;

  private ThreadLimit() {}

  /// Whether a thread could not be started. Java reports this as an [OutOfMemoryError], although
  /// the heap is intact and a later attempt may succeed.
  public static boolean isCauseOf(Throwable failure) {
    return failure instanceof OutOfMemoryError
        && String.valueOf(failure.getMessage()).contains("native thread");
  }

  /// Tests whether so many further threads can run at the same time, by starting them. The limit
  /// cannot be read instead: it may be that of a parent cgroup, or be shared with processes that
  /// this one cannot see.
  public static boolean probe(int threads) {
    var end = new CompletableFuture<Boolean>();
    List<Thread> started = new ArrayList<>();
    Thread.Builder builder =
        Thread.ofPlatform().daemon().name("limit-probe").stackSize(SMALL_STACK_BYTES);
    try {
      while (started.size() < threads) {
        started.add(builder.start(end::join));
      }
    } catch (OutOfMemoryError e) {
      if (!isCauseOf(e)) {
        throw e;
      }
    } finally {
      end.complete(true);
    }
    try {
      for (Thread thread : started) {
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // they end by themselves
    }
    return started.size() == threads;
  }
}
