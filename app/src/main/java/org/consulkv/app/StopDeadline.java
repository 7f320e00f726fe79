package org.consulkv.app;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.ThreadDump;

/// Ends the process of an agent that should stop but does not, so that its service manager can
/// restart it. Any step may wait for a hung disk, including those of the start. Ending it is as
/// safe as a crash.
///
/// It uses neither the agent's log nor its timers, which may be closed or be the cause.
///
/// Threading: thread-safe.
final class StopDeadline implements AutoCloseable {
  /// Standard error may be on the hung disk, or be a full pipe.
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

  /// Starts the timeout, unless it has started. It needs no new thread, because the agent may be
  /// stopping for lack of them.
  void start() {
    if (!started.getAndSet(true)) {
      AsyncErrors.whenDone(
          stopped.completeOnTimeout(false, timeout.toMillis(), MILLISECONDS),
          (isInTime, _) -> {
            if (!isInTime) {
              expire();
            }
          });
    }
  }

  /// Schedules the halt first, so that it also follows a report that hangs or fails.
  private void expire() {
    var reported = new CompletableFuture<Boolean>();
    AsyncErrors.whenDone(
        reported.completeOnTimeout(false, REPORT_TIMEOUT.toMillis(), MILLISECONDS),
        (_, _) -> halt.run());
    Thread.ofPlatform()
        .name("stop-deadline")
        .daemon()
        .start(() -> {
          report();
          reported.complete(true);
        });
  }

  private void report() {
    errors.println(
        "==> The agent did not stop within "
            + timeout.toSeconds()
            + " s, and exits. Check its disk. Its threads:"
            + ThreadDump.capture());
  }

  /// The agent has stopped.
  @Override
  public void close() {
    stopped.complete(true);
  }
}
