package org.consulkv.app;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.ports.ThreadDump;

/// Ends the process of an agent that should stop but does not, so that its service manager can
/// restart it. Any step may wait for a hung disk, including those of the start. Ending it is as
/// safe as a crash.
///
/// It uses neither the agent's log nor its timers, which may be closed or be the cause.
///
/// Threading: thread-safe.
final class StopDeadline implements AutoCloseable {
  /// Standard error may be on the hung disk, or be a pipe that nobody reads.
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

  private final Duration timeout;
  private final PrintStream errors;
  private final Runnable halt;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  /// @param errors receives the stacks of all threads
  /// @param halt ends the process
  StopDeadline(Duration timeout, PrintStream errors, Runnable halt) {
    this.timeout = timeout;
    this.errors = errors;
    this.halt = halt;
  }

  /// Starts the timeout, unless it has started.
  void start() {
    if (!started.getAndSet(true)) {
      Thread.ofPlatform().name("stop-deadline").daemon().start(this::await);
    }
  }

  private void await() {
    if (stopped.completeOnTimeout(false, timeout.toMillis(), MILLISECONDS).join()) {
      return;
    }
    try {
      CompletableFuture.runAsync(this::report, Thread.ofPlatform().daemon()::start)
          .completeOnTimeout(null, REPORT_TIMEOUT.toMillis(), MILLISECONDS)
          .join();
    } finally {
      halt.run();
    }
  }

  private void report() {
    errors.println(
        "==> The agent did not stop within "
            + timeout.toSeconds()
            + " s, and exits. Check its disk. Its threads:"
            + ThreadDump.with());
  }

  /// The agent has stopped.
  @Override
  public void close() {
    stopped.complete(true);
  }
}
