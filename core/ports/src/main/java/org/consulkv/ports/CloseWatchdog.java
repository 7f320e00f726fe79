package org.consulkv.ports;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Bounds the wait for something to close, which a hung disk or a defect of Ratis
/// (core/consensus/ratis-defects.md) would make endless. Only a restart of the process frees its
/// files then.
///
/// @param subject for the error, such as "the Raft log"
/// @param timeout without progress
/// @param progress changes while there is a reason to wait, as while the committed entries are
///   applied or a snapshot is restored
/// @param threads receives the [ThreadDump] after a timeout
public record CloseWatchdog(
    String subject, Duration timeout, LongSupplier progress, Consumer<String> threads) {

  /// Runs the step on another thread, waits for it, and throws its exception. An interrupt does not
  /// end the wait.
  ///
  /// @throws CloseTimeoutException if it makes no progress; the step keeps running
  public void run(Runnable close) {
    var closed = new CompletableFuture<Boolean>();
    Thread closer =
        Thread.ofVirtual()
            .name("close")
            .start(() -> {
              try {
                close.run();
                closed.complete(true);
              } catch (RuntimeException | Error e) {
                closed.completeExceptionally(e);
              }
            });
    long before;
    do {
      before = progress.getAsLong();
      if (endsInTime(closed)) {
        return;
      }
    } while (progress.getAsLong() != before);
    threads.accept(ThreadDump.capture(closer));
    throw new CloseTimeoutException(subject, timeout);
  }

  private boolean endsInTime(CompletableFuture<Boolean> closed) {
    try {
      return closed.copy().completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS).join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof Error error) {
        throw error;
      }
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }
}
