package org.consulkv.simulator.machine;

import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.consulkv.base.file.FileThreads;
import org.consulkv.http.listener.YieldingOutput;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Runs all events of a simulation on one thread, in the order of their virtual times. Events of
/// the same time run in the order in which they were scheduled. Time passes only between events.
///
/// Code that blocks runs in a *coroutine*: a virtual thread whose only carrier is this thread, and
/// whose steps are events. When it waits for a future, the next event runs; completing the future
/// schedules its next step. So production code may call `join`, and a workload reads like the
/// program of a client. An ordinary event must never block, because nothing else could run.
///
/// The JDK has no public way to choose the carrier of a virtual thread. That is why the simulator
/// needs `--add-opens java.base/java.lang=ALL-UNNAMED`.
///
/// Threading: confined to the thread that calls [#runUntil], and its coroutines. Any other thread
/// that schedules an event fails the simulation, because its timing does not depend on the seed.
public final class Scheduler {
  /// More events without any progress of time are an endless loop.
  private static final int MAX_EVENTS_PER_INSTANT = 1_000_000;

  private static final Constructor<?> COROUTINE_BUILDER = coroutineBuilder();

  private final PriorityQueue<Event> events = new PriorityQueue<>();

  /// Also identifies the threads of this simulation.
  private final Thread.UncaughtExceptionHandler uncaught = (_, cause) -> fail(cause);

  private long nowNanos;
  private long scheduled;
  private boolean running;
  private volatile @Nullable Throwable failure;

  private static final class Event implements Comparable<Event>, Timers.Scheduled {
    final long atNanos;
    final long number;
    @Nullable Runnable task;

    Event(long atNanos, long number, Runnable task) {
      this.atNanos = atNanos;
      this.number = number;
      this.task = task;
    }

    @Override
    public int compareTo(Event other) {
      return atNanos == other.atNanos
          ? Long.compare(number, other.number)
          : Long.compare(atNanos, other.atNanos);
    }

    @Override
    public void cancel() {
      task = null;
    }
  }

  /// The time since the start of the simulation.
  public long nowNanos() {
    return nowNanos;
  }

  /// Schedules an event that belongs to no process, such as the arrival of a packet.
  public Timers.Scheduled after(long delayNanos, Runnable task) {
    if (running && !uncaught.equals(Thread.currentThread().getUncaughtExceptionHandler())) {
      fail(
          new IllegalStateException(
              "a thread outside the simulation has scheduled an event; give its user an executor of"
                  + " ProcessResources, or the agent's Timers"));
      return () -> {};
    }
    var event =
        new Event(nowNanos + Math.clamp(delayNanos, 0, Long.MAX_VALUE / 2), scheduled++, task);
    events.add(event);
    return event;
  }

  /// Starts a coroutine.
  ///
  /// @param steps schedules each of its steps as an event
  Thread startCoroutine(Executor steps, Runnable task) {
    try {
      return ((Thread.Builder) COROUTINE_BUILDER.newInstance(steps))
          .uncaughtExceptionHandler(uncaught)
          .start(() -> FileThreads.using(Runnable::run, () -> YieldingOutput.withoutPauses(task)));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("failed to create a coroutine", e);
    }
  }

  /// Ends the simulation after the current event. Only the first failure counts.
  public void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  /// Runs events until the condition holds, and returns the failure that has ended it earlier.
  public Optional<Throwable> runUntil(BooleanSupplier done) {
    Thread thread = Thread.currentThread();
    Thread.UncaughtExceptionHandler usual = thread.getUncaughtExceptionHandler();
    thread.setUncaughtExceptionHandler(uncaught);
    running = true;
    try {
      for (int inInstant = 0; failure == null && !done.getAsBoolean(); ) {
        Event next = Objects.requireNonNull(events.poll(), "no event is left: a deadlock");
        inInstant = next.atNanos == nowNanos ? inInstant + 1 : 0;
        Invariant.check(inInstant < MAX_EVENTS_PER_INSTANT, "time stands still: an endless loop");
        nowNanos = next.atNanos;
        if (next.task != null) {
          next.task.run();
        }
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    } finally {
      running = false;
      thread.setUncaughtExceptionHandler(usual);
    }
    return Optional.ofNullable(failure);
  }

  private static Constructor<?> coroutineBuilder() {
    try {
      Constructor<?> builder =
          Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
              .getDeclaredConstructor(Executor.class);
      builder.setAccessible(true);
      return builder;
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      throw new IllegalStateException(
          "cannot choose the carrier of virtual threads; run JDK 25 with --add-opens"
              + " java.base/java.lang=ALL-UNNAMED",
          e);
    }
  }
}
