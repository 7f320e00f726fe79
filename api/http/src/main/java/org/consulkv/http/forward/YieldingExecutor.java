package org.consulkv.http.forward;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.ports.AsyncErrors;

/// Runs tasks in order on an event loop. After a millisecond and the tasks that were waiting, the
/// loop serves its connections and its other tasks, so that a backlog does not delay them. The user
/// keeps the queue short.
///
/// The rest is scheduled and not executed, because Netty runs executed tasks before it polls its
/// sockets.
///
/// Threading: thread-safe.
final class YieldingExecutor implements Executor {
  private static final long SLICE_NANOS = Duration.ofMillis(1).toNanos();

  private final EventLoop loop;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /// The tasks that have not ended. A turn is running or scheduled while there are any.
  private final AtomicInteger unfinished = new AtomicInteger();

  YieldingExecutor(EventLoop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (unfinished.getAndIncrement() == 0) {
      loop.execute(this::turn);
    }
  }

  /// The loop logs what a task throws, and the next turn continues with the others.
  private void turn() {
    long startNanos = loop.ticker().nanoTime();
    int due = unfinished.get();
    boolean more = true;
    try {
      while (more && (due-- > 0 || loop.ticker().nanoTime() - startNanos < SLICE_NANOS)) {
        try {
          tasks.remove().run();
        } finally {
          more = unfinished.decrementAndGet() > 0;
        }
      }
    } finally {
      if (more) {
        var _ =
            loop.schedule(
                AsyncErrors.reporting(() -> loop.execute(this::turn)), 0, TimeUnit.NANOSECONDS);
      }
    }
  }
}
