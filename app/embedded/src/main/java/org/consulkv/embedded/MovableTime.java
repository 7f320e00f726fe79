package org.consulkv.embedded;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.ports.BlockingThreads;
import org.consulkv.ports.Clock;
import org.consulkv.ports.SystemTimers;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Time that passes like real time and can also be moved forward.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while a task runs.
final class MovableTime implements Clock, Timers, AutoCloseable {
  private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 4;

  private final SystemTimers real = new SystemTimers();
  private final long originNanos = System.nanoTime();
  private final Map<Task, Scheduled> pending = new HashMap<>();
  private final CountedThreads threads = new CountedThreads();
  private volatile long movedNanos;
  private volatile long dateMovedNanos;

  @Override
  public Instant now() {
    return Instant.now().plusNanos(dateMovedNanos);
  }

  @Override
  public long nanos() {
    return System.nanoTime() - originNanos + movedNanos;
  }

  @Override
  public synchronized Scheduled after(Duration delay, Runnable action) {
    Task task =
        new Task(
            nanos() + Math.clamp(TimeUnit.NANOSECONDS.convert(delay), 0, MAX_DELAY_NANOS), action);
    pending.put(task, real.after(delay, task::run));
    return task;
  }

  @Override
  public BlockingThreads threads() {
    return threads;
  }

  /// Moves the time, and returns when the tasks that became due have run, in the order of their
  /// deadlines, and all blocking work has ended or waits.
  void advance(Duration amount) {
    // On the timer thread, so that tasks never run concurrently.
    CompletableFuture.runAsync(
            () -> move(amount.toNanos()).forEach(Task::run),
            action -> real.after(Duration.ZERO, action))
        .join();
    Polling.until("background work to pause", () -> threads.running.get() == 0);
  }

  /// Sets the date back to the real one. Monotonic time and timers are not affected.
  synchronized void resetDate() {
    dateMovedNanos = 0;
  }

  private synchronized List<Task> move(long amountNanos) {
    movedNanos = Math.addExact(movedNanos, amountNanos);
    dateMovedNanos = Math.addExact(dateMovedNanos, amountNanos);
    long now = nanos();
    pending.replaceAll((task, old) -> {
      old.cancel();
      return real.after(Duration.ofNanos(task.dueNanos - now), task::run);
    });
    return pending.keySet().stream()
        .filter(task -> task.dueNanos <= now)
        .sorted(Comparator.comparingLong(task -> task.dueNanos))
        .toList();
  }

  private synchronized boolean remove(Task task) {
    Scheduled scheduled = pending.remove(task);
    if (scheduled != null) {
      scheduled.cancel();
    }
    return scheduled != null;
  }

  @Override
  public void close() {
    real.close();
  }

  private static final class CountedThreads implements BlockingThreads {
    /// The tasks that have not ended, and await nothing.
    private final AtomicInteger running = new AtomicInteger();

    @Override
    public void execute(Runnable task) {
      running.incrementAndGet();
      VIRTUAL.execute(() -> {
        try {
          task.run();
        } finally {
          running.decrementAndGet();
        }
      });
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
      CompletableFuture<T> counted = future.whenComplete((_, _) -> running.incrementAndGet());
      running.decrementAndGet();
      return BlockingThreads.super.await(counted);
    }
  }

  private final class Task implements Scheduled {
    private final long dueNanos;
    private final Runnable action;

    Task(long dueNanos, Runnable action) {
      this.dueNanos = dueNanos;
      this.action = action;
    }

    void run() {
      if (remove(this)) {
        action.run();
      }
    }

    @Override
    public void cancel() {
      remove(this);
    }
  }
}
