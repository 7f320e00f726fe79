package org.consulkv.faults;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Repeats a step in the background until it is closed or the step fails.
///
/// Threading: confined to its creator; the steps run on virtual threads.
public final class Repeater implements AutoCloseable {
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /// Starts one more thread.
  public void repeat(Duration pause, Runnable step) {
    executor.execute(() -> {
      try {
        do {
          step.run();
          LockSupport.parkNanos(pause.toNanos());
        } while (!executor.isShutdown());
      } catch (RuntimeException | AssertionError e) {
        failure.compareAndSet(null, e);
      }
    });
  }

  /// Waits for the current steps.
  ///
  /// @throws AssertionError if a step has failed
  @Override
  public void close() {
    executor.close();
    Throwable first = failure.get();
    if (first != null) {
      throw new AssertionError(first.getMessage(), first);
    }
  }
}
