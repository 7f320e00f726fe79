package org.consulkv.process;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Delays the end of this process after an interrupt (Ctrl-C, SIGTERM) until the command has
/// finished its work.
///
/// Threading: thread-safe. The shutdown hook runs on its own thread.
public final class InterruptHandler implements AutoCloseable {
  private final Duration timeout;
  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
  private final CountDownLatch done = new CountDownLatch(1);
  private volatile int status = ExitCode.FAILED;
  private volatile Runnable action = () -> {};
  private final Thread hook = new Thread(this::interrupt, "interrupt");

  private InterruptHandler(Duration timeout) {
    this.timeout = timeout;
  }

  /// @param timeout the longest delay
  public static InterruptHandler watch(Duration timeout) {
    InterruptHandler handler = new InterruptHandler(timeout);
    Runtime.getRuntime().addShutdownHook(handler.hook);
    return handler;
  }

  /// For a command that only an interrupt ends: the process then ends at once, with this status.
  public static InterruptHandler exitsWith(int status) {
    InterruptHandler handler = watch(Duration.ZERO);
    handler.exitWith(status);
    return handler;
  }

  /// Runs an action after an interrupt. The timeout starts when it has returned.
  public void onInterrupt(Runnable action) {
    this.action = action;
  }

  /// Completes when the process is interrupted.
  public CompletableFuture<Void> interrupted() {
    return interrupted;
  }

  /// Sets the exit status after an interrupt. The default is [ExitCode#FAILED].
  public void exitWith(int status) {
    this.status = status;
  }

  /// After an interrupt, prints the last output and ends the process. What a command prints after
  /// [#close] may be lost.
  public void endIfInterrupted(Runnable lastOutput) {
    if (interrupted.isDone()) {
      lastOutput.run();
      Runtime.getRuntime().halt(status);
    }
  }

  /// Interrupts the process, for a signal that the virtual machine does not handle.
  public void trigger() {
    interrupted.complete(null);
    Thread.ofPlatform().name("interrupt").daemon().start(this::interrupt);
  }

  private void interrupt() {
    interrupted.complete(null);
    action.run();
    try {
      boolean _ = done.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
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
