package org.consulkv.cli.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consulkv.cli.command.ExitCode;

/// Delays the end of this process after an interrupt (Ctrl-C, SIGTERM) until the program has
/// stopped and the lock is released.
///
/// Threading: thread-safe. The shutdown hook runs on its own thread.
final class InterruptHandler implements AutoCloseable {
  /// Time for stopping the program, and as much for the requests to the agent.
  private static final Duration TIMEOUT = ChildProcess.GRACE.multipliedBy(2);

  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  private final CountDownLatch done = new CountDownLatch(1);
  private volatile int status = ExitCode.FAILED;
  private final Thread hook = new Thread(this::interrupt, "interrupt");

  static InterruptHandler watch() {
    InterruptHandler handler = new InterruptHandler();
    Runtime.getRuntime().addShutdownHook(handler.hook);
    return handler;
  }

  /// Completes when the process is interrupted.
  CompletableFuture<Void> interrupted() {
    return interrupted;
  }

  /// Sets the exit status after an interrupt. The default is [ExitCode#FAILED].
  void exitWith(int status) {
    this.status = status;
  }

  private void interrupt() {
    interrupted.complete(null);
    try {
      boolean _ = done.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(status);
  }

  @Override
  public void close() {
    done.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process was interrupted, and the hook ends it.
    }
  }
}
