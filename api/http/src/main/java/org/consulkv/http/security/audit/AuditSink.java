package org.consulkv.http.security.audit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.config.security.AuditConfig;
import org.consulkv.telemetry.log.LogFile;
import org.consulkv.telemetry.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes events to the files of one sink. Events that arrive during a write share the next write
/// and its sync.
///
/// Threading: thread-safe. The queue is guarded by this object's lock; the file is confined to the
/// writer.
final class AuditSink {
  private static final Logger LOG = LoggerFactory.getLogger("agent.audit");

  /// Characters that may wait for the disk. Outcomes may use twice as many, so that new requests
  /// are refused before the outcomes of running ones are dropped.
  static final int QUEUE_CHARS = 2 << 20;

  private final AuditConfig.Sink config;
  private final LogFile file;
  private final Executor writer;
  private final Metrics.Counter dropped;
  private Batch queue = new Batch();
  private boolean closed;
  private boolean failing;

  private static final class Batch {
    final StringBuilder lines = new StringBuilder();
    final CompletableFuture<Boolean> written = new CompletableFuture<>();
    int events;
    int overflow;
  }

  /// @param writer runs one task at a time, in order
  AuditSink(AuditConfig.Sink config, LogFile file, Executor writer, Metrics.Counter dropped) {
    this.config = config;
    this.file = file;
    this.writer = writer;
    this.dropped = dropped;
  }

  boolean isEnforced() {
    return config.enforced();
  }

  /// Queues an event without blocking.
  ///
  /// @return whether it was written and, if the sink is enforced, synced
  synchronized CompletableFuture<Boolean> append(String json, boolean isOutcome) {
    if (closed || queue.lines.length() >= (isOutcome ? 2 * QUEUE_CHARS : QUEUE_CHARS)) {
      queue.overflow++;
      dropped.add(1);
      return CompletableFuture.completedFuture(false);
    }
    Batch batch = queue;
    batch.lines.append(json).append('\n');
    if (batch.events++ == 0) {
      writer.execute(this::writeQueue);
    }
    return batch.written;
  }

  private synchronized Batch takeQueue() {
    Batch batch = queue;
    queue = new Batch();
    return batch;
  }

  private void writeQueue() {
    Batch batch = takeQueue();
    if (batch.overflow > 0) {
      LOG.atWarn()
          .addKeyValue("sink", config.name())
          .addKeyValue("events", batch.overflow)
          .log("audit events dropped because the disk is too slow");
    }
    try {
      file.reopenIfMissing();
      file.write((failing ? "\n" : "") + batch.lines); // a failed write may have left half a line
      if (config.enforced()) {
        file.sync();
      }
      if (failing) {
        LOG.atInfo().addKeyValue("sink", config.name()).log("audit log is writable again");
      }
      failing = false;
    } catch (IOException | UncheckedIOException e) {
      dropped.add(batch.events);
      if (!failing) {
        LOG.atError()
            .addKeyValue("sink", config.name())
            .addKeyValue("file", config.path())
            .setCause(e)
            .log("failed to write the audit log");
      }
      failing = true;
    }
    batch.written.complete(!failing);
  }

  /// Closes the file after the queued events were written.
  synchronized CompletableFuture<Void> close() {
    closed = true;
    return CompletableFuture.runAsync(
        () -> {
          try {
            file.close();
          } catch (IOException e) {
            LOG.atError()
                .addKeyValue("sink", config.name())
                .setCause(e)
                .log("failed to close the audit log");
          }
        },
        writer);
  }
}
