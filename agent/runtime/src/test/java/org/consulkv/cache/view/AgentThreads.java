package org.consulkv.cache.view;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// The real threads of an agent: four, of which each can also serve as an event loop.
///
/// Threading: thread-safe.
final class AgentThreads implements Executor, AutoCloseable {
  private final List<ExecutorService> loops =
      Stream.generate(Executors::newSingleThreadExecutor).limit(4).toList();
  private final List<Executor> counted = loops.stream().map(this::counting).toList();
  private final AtomicInteger next = new AtomicInteger();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private int unfinished;

  private Executor counting(Executor loop) {
    return task -> {
      count(1);
      loop.execute(() -> {
        try {
          task.run();
        } catch (RuntimeException | Error e) {
          failures.add(e);
        } finally {
          count(-1);
        }
      });
    };
  }

  private synchronized void count(int change) {
    unfinished += change;
    notifyAll();
  }

  Executor nextLoop() {
    return counted.get(next.getAndIncrement() % counted.size());
  }

  @Override
  public void execute(Runnable task) {
    nextLoop().execute(task);
  }

  synchronized void awaitIdle() {
    long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    try {
      while (unfinished > 0) {
        if (System.nanoTime() - endNanos > 0) {
          throw new AssertionError("timed out waiting for the tasks of the agent");
        }
        wait(1000);
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  List<Throwable> failures() {
    return failures;
  }

  @Override
  public void close() {
    loops.forEach(ExecutorService::shutdownNow);
  }
}
