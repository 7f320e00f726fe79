package org.consulkv.consensus.supervisor;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.CloseTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the wait for Ratis to close, which some of its defects would make endless
/// (docs/internals/ratis.md). Only a restart of the process frees the files then.
///
/// @param timeout without progress
/// @param progress changes while there is a reason to wait, as while the committed entries are
///   applied or a snapshot is restored
record CloseWatchdog(Duration timeout, LongSupplier progress) {
  private static final Logger LOG = LoggerFactory.getLogger(CloseWatchdog.class);

  /// Runs the step on another thread, and waits for it. An interrupt does not end the wait.
  ///
  /// @throws CloseTimeoutException after logging the stacks of all threads; the step keeps running
  void run(Runnable close) {
    var closed = new CompletableFuture<Boolean>();
    Thread closer =
        Thread.ofVirtual()
            .name("raft-close")
            .start(() -> {
              try {
                AsyncErrors.reporting(close).run();
              } finally {
                closed.complete(true);
              }
            });
    long before;
    do {
      before = progress.getAsLong();
      if (closed.copy().completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS).join()) {
        return;
      }
    } while (progress.getAsLong() != before);
    LOG.atError()
        .addKeyValue("threads", stacks(closer))
        .log("timed out waiting for the log to close");
    throw new CloseTimeoutException(timeout);
  }

  private static String stacks(Thread closer) {
    Map<Thread, StackTraceElement[]> all = new HashMap<>(Thread.getAllStackTraces());
    all.put(closer, closer.getStackTrace()); // a virtual thread
    var text = new StringBuilder();
    all.forEach((thread, frames) -> {
      text.append('\n').append(thread.getName()).append(' ').append(thread.getState());
      for (StackTraceElement frame : frames) {
        text.append("\n  at ").append(frame);
      }
    });
    return text.toString();
  }
}
