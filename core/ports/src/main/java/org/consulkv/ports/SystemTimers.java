package org.consulkv.ports;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A hashed timer wheel with one thread. Scheduling and cancelling a task costs a few pointer
/// writes, which suits thousands of timeouts that are nearly all cancelled. A cancelled task is
/// released immediately.
///
/// Tasks run on the timer thread and must not block it. They run up to one tick (4 ms) late, never
/// early. If a task throws, the thread's handler for uncaught exceptions is called, and the other
/// tasks still run.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while a task runs.
public final class SystemTimers implements Timers, AutoCloseable {
  private static final int TICK_SHIFT = 22; // nanoseconds per tick: 4.2 ms
  private static final int SLOTS = 2048; // one rotation: 8.6 s
  private static final long TICK_NANOS = 1L << TICK_SHIFT;
  private static final long FOREVER = Long.MAX_VALUE;
  private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 4;

  private final Object lock = new Object();
  private final @Nullable Entry[] slots = new @Nullable Entry[SLOTS];
  private final long origin = System.nanoTime();
  private final Thread thread;
  private int scheduled;
  private long processedTick; // all ticks up to this one have been processed
  private long wakeTick = FOREVER; // when the thread wakes up next
  private boolean closed;

  public SystemTimers() {
    thread = Thread.ofPlatform().name("timers").daemon().unstarted(this::turn);
    thread.start();
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    long delayNanos = delay.isNegative() ? 0 : saturatedNanos(delay);
    // Rounded up, so that the task never runs early.
    long tick = ((elapsed() + delayNanos + TICK_NANOS - 1) >> TICK_SHIFT);
    Entry entry = new Entry(task, tick);
    boolean earlier;
    synchronized (lock) {
      if (closed) {
        return entry;
      }
      entry.tick = Math.max(tick, processedTick + 1);
      link(entry);
      earlier = entry.tick < wakeTick;
    }
    if (earlier) {
      LockSupport.unpark(thread);
    }
    return entry;
  }

  /// Number of scheduled tasks.
  public int pending() {
    synchronized (lock) {
      return scheduled;
    }
  }

  /// Removes all tasks that have not run yet.
  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      java.util.Arrays.fill(slots, null);
      scheduled = 0;
    }
    LockSupport.unpark(thread);
  }

  private void turn() {
    while (true) {
      Entry due;
      long next;
      synchronized (lock) {
        if (closed) {
          return;
        }
        due = takeDue(elapsed() >> TICK_SHIFT);
        next = due == null ? nextTick() : processedTick;
        wakeTick = next;
      }
      if (due != null) {
        run(due);
      } else if (next == FOREVER) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, Math.max(1, (next << TICK_SHIFT) - elapsed()));
      }
    }
  }

  /// Removes all tasks that are due at this tick and returns them as a list.
  private @Nullable Entry takeDue(long tick) {
    Entry first = null;
    Entry last = null;
    long from = Math.max(processedTick + 1, tick - SLOTS + 1);
    for (long at = from; at <= tick && scheduled > 0; at++) {
      Entry entry = slots[slot(at)];
      while (entry != null) {
        Entry following = entry.next;
        if (entry.tick <= tick) {
          unlink(entry);
          if (last == null) {
            first = entry;
          } else {
            last.next = entry;
          }
          last = entry;
        }
        entry = following;
      }
    }
    processedTick = Math.max(processedTick, tick);
    return first;
  }

  /// The next tick whose slot has tasks, which may be due in a later rotation.
  private long nextTick() {
    if (scheduled == 0) {
      return FOREVER;
    }
    for (long at = processedTick + 1; at <= processedTick + SLOTS; at++) {
      if (slots[slot(at)] != null) {
        return at;
      }
    }
    return FOREVER;
  }

  private void run(Entry chain) {
    for (Entry entry = chain; entry != null; ) {
      Entry following = entry.next;
      entry.next = null;
      Runnable task = entry.take();
      if (task != null) {
        try {
          task.run();
        } catch (RuntimeException thrown) {
          AsyncErrors.report(thrown);
        } catch (Throwable thrown) { // a failing task must not stop the others
          thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
        }
      }
      entry = following;
    }
  }

  private long elapsed() {
    return System.nanoTime() - origin;
  }

  private static long saturatedNanos(Duration delay) {
    return delay.toSeconds() >= MAX_DELAY_NANOS / 1_000_000_000 ? MAX_DELAY_NANOS : delay.toNanos();
  }

  private static int slot(long tick) {
    return (int) (tick & (SLOTS - 1));
  }

  private void link(Entry entry) {
    int slot = slot(entry.tick);
    Entry head = slots[slot];
    entry.next = head;
    if (head != null) {
      head.previous = entry;
    }
    slots[slot] = entry;
    entry.linked = true;
    scheduled++;
  }

  private void unlink(Entry entry) {
    Entry next = entry.next;
    Entry previous = entry.previous;
    if (previous == null) {
      slots[slot(entry.tick)] = next;
    } else {
      previous.next = next;
    }
    if (next != null) {
      next.previous = previous;
    }
    entry.next = null;
    entry.previous = null;
    entry.linked = false;
    scheduled--;
  }

  private final class Entry implements Scheduled {
    private @Nullable Runnable task;
    private long tick;
    private boolean linked;
    private @Nullable Entry previous;
    private @Nullable Entry next;

    Entry(Runnable task, long tick) {
      this.task = task;
      this.tick = tick;
    }

    /// Returns the task once; null if it was cancelled.
    @Nullable Runnable take() {
      synchronized (lock) {
        Runnable taken = task;
        task = null;
        return taken;
      }
    }

    @Override
    public void cancel() {
      synchronized (lock) {
        task = null;
        if (linked && !closed) {
          unlink(this);
        }
      }
    }
  }
}
