package org.consulkv.telemetry.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.consulkv.limits.queuing.WorkerThreads;

/// Writes lines to one output in the background, so that a hung disk or a full pipe blocks no
/// caller. Lines that do not fit into the queue or cannot be written are dropped, and their number
/// is reported in their place when the output works again.
///
/// Threading: thread-safe. The counts of the queue are guarded by its lock, which is not held
/// during writes. The output and `unreported` are confined to the writer.
final class LogQueue {
  static final int MAX_CHARACTERS = 1 << 20;

  private final Output output;
  private final LongFunction<String> report;
  private final Executor writer = WorkerThreads.of("log", 1);
  private long queuedCharacters;

  /// Lines that were dropped after the last one in the queue.
  private long overflow;

  private long unreported;

  @FunctionalInterface
  interface Output {
    void write(String line) throws IOException;
  }

  /// @param report returns the line that reports this number of dropped lines
  LogQueue(Output output, LongFunction<String> report) {
    this.output = output;
    this.report = report;
  }

  synchronized void add(String line) {
    // After an overflow the queue is emptied first, so that the log has one gap and not many.
    if (overflow > 0 || queuedCharacters >= MAX_CHARACTERS) {
      if (overflow++ == 0) {
        writer.execute(this::reportOverflow);
      }
      return;
    }
    queuedCharacters += line.length();
    writer.execute(() -> write(line));
  }

  /// Completes when all earlier lines were written or dropped.
  CompletableFuture<Void> flushed() {
    return CompletableFuture.runAsync(this::reportDropped, writer);
  }

  private void write(String line) {
    synchronized (this) {
      queuedCharacters -= line.length();
    }
    reportDropped();
    if (!tryWrite(line)) {
      unreported++;
    }
  }

  private void reportOverflow() {
    synchronized (this) {
      unreported += overflow;
      overflow = 0;
    }
    reportDropped();
  }

  private void reportDropped() {
    if (unreported > 0 && tryWrite(report.apply(unreported))) {
      unreported = 0;
    }
  }

  private boolean tryWrite(String line) {
    try {
      output.write(line);
      return true;
    } catch (IOException | UncheckedIOException _) {
      return false; // the log cannot report its own failure now
    }
  }
}
