package org.consulkv.testkit.time;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.consulkv.ports.BlockingThreads;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;

/// A clock that only tests advance, with timers that run on the test's thread in the order of their
/// times. Tasks with the same time run in the order in which they were scheduled. Work that blocks
/// takes turns with the test; see [SteppedThreads].
///
/// Threading: thread-safe, except that only one thread may advance the time. Tasks run without the
/// lock.
public final class VirtualTime implements Clock, Timers {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final TreeSet<Task> tasks =
      new TreeSet<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::sequence));
  private final List<String> failedTasks = new ArrayList<>();
  private final BlockingThreads threads = new SteppedThreads();
  private long nowNanos;
  private long sequence;
  private Duration wallClockOffset = Duration.ZERO;

  private record Task(long atNanos, long sequence, Runnable action) {}

  @Override
  public synchronized Instant now() {
    return START.plusNanos(nowNanos).plus(wallClockOffset);
  }

  /// Makes [#now] jump forward or back. The monotonic clock and the timers are not affected.
  public synchronized void moveWallClock(Duration by) {
    wallClockOffset = wallClockOffset.plus(by);
  }

  @Override
  public synchronized long nanos() {
    return nowNanos;
  }

  @Override
  public synchronized Scheduled after(Duration delay, Runnable action) {
    long atNanos = nowNanos + Math.max(0, delay.toNanos());
    Task task = new Task(atNanos, sequence++, action);
    tasks.add(task);
    return () -> cancel(task);
  }

  @Override
  public BlockingThreads threads() {
    return threads;
  }

  /// Advances the time and runs all tasks that become due, including those that these tasks
  /// schedule.
  public void advance(Duration by) {
    long untilNanos = nanos() + by.toNanos();
    for (Optional<Task> due = take(untilNanos); due.isPresent(); due = take(untilNanos)) {
      due.get().action().run();
    }
    synchronized (this) {
      nowNanos = untilNanos;
    }
  }

  /// Advances the time to the next task and runs it.
  ///
  /// @return false if there is none
  public boolean runNext() {
    Optional<Task> due = take(Long.MAX_VALUE);
    due.ifPresent(task -> task.action().run());
    return due.isPresent();
  }

  /// Records the failure. A failed assertion or invariant is thrown when the time advances.
  @Override
  public synchronized void taskFailed(String name, Throwable cause) {
    failedTasks.add(name);
    if (cause instanceof AssertionError || cause instanceof Invariant.Broken) {
      after(
          Duration.ZERO,
          () -> {
            throw new AssertionError("task " + name + " failed", cause);
          });
    }
  }

  /// The names of the background tasks that failed, once for each failure.
  public synchronized List<String> failedTasks() {
    return List.copyOf(failedTasks);
  }

  /// Number of scheduled tasks.
  public synchronized int pending() {
    return tasks.size();
  }

  private synchronized Optional<Task> take(long untilNanos) {
    if (tasks.isEmpty() || tasks.first().atNanos() > untilNanos) {
      return Optional.empty();
    }
    Task task = tasks.removeFirst();
    nowNanos = task.atNanos();
    return Optional.of(task);
  }

  private synchronized void cancel(Task task) {
    tasks.remove(task);
  }
}
