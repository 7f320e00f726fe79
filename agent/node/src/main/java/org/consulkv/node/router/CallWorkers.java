package org.consulkv.node.router;

import java.util.concurrent.Semaphore;

/// Runs the parts of calls whose time grows with the state or the request. They use at most half of
/// the processors, and neither a network thread nor a thread of the log. Tasks must not block.
///
/// Threading: thread-safe.
public final class CallWorkers {
  private static final Semaphore RUNNING =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  private CallWorkers() {}

  public static void execute(Runnable task) {
    Thread.startVirtualThread(() -> {
      RUNNING.acquireUninterruptibly();
      try {
        task.run();
      } finally {
        RUNNING.release();
      }
    });
  }
}
