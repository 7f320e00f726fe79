package org.consulkv.testkit.time;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.BlockingThreads;
import org.jspecify.annotations.Nullable;

/// Runs blocking tasks in the order of callbacks: whoever starts a task, or completes the future
/// that it awaits, waits until it ends or awaits another one. Meanwhile that caller must hold no
/// lock that the task needs.
///
/// Threading: thread-safe. A task and its caller take turns.
final class SteppedThreads implements BlockingThreads {
  private static final ScopedValue<Task> CURRENT = ScopedValue.newInstance();

  /// The JDK keeps other virtual threads for ever, also if their test has ended while they wait.
  private final Executor threads = Executors.newVirtualThreadPerTaskExecutor();

  @Override
  public void execute(Runnable action) {
    var task = new Task();
    threads.execute(() -> {
      try {
        ScopedValue.where(CURRENT, task).run(action);
      } finally {
        task.paused.release();
      }
    });
    task.awaitPause();
  }

  @Override
  public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
    if (!future.isDone()) {
      CURRENT.get().pauseUntil(future);
    }
    return BlockingThreads.super.await(future);
  }

  private static final class Task {
    private final Semaphore paused = new Semaphore(0);
    private final Semaphore resumed = new Semaphore(0);
    private @Nullable CompletableFuture<?> awaited;

    void pauseUntil(CompletableFuture<?> future) {
      awaited = future;
      paused.release();
      resumed.acquireUninterruptibly();
    }

    void awaitPause() {
      paused.acquireUninterruptibly();
      CompletableFuture<?> future = awaited;
      awaited = null;
      if (future != null) {
        AsyncErrors.whenDone(
            future,
            (_, _) -> {
              resumed.release();
              awaitPause();
            });
      }
    }
  }
}
