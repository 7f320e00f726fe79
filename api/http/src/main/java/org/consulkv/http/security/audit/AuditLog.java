package org.consulkv.http.security.audit;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.config.security.AuditConfig;
import org.consulkv.ports.Clock;
import org.consulkv.ports.SystemClock;
import org.consulkv.telemetry.log.LogFile;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;

/// The audit log of one agent: distributes events to the configured sinks.
///
/// Threading: thread-safe. Each sink has a thread, so a stalled disk delays no other sink.
public final class AuditLog implements AutoCloseable {
  public static final AuditLog DISABLED = new AuditLog(List.of(), false, new SystemClock());

  private static final int CLOSE_TIMEOUT_SECONDS = 5;

  private final List<AuditSink> sinks;
  private final boolean includeReads;
  private final Clock clock;

  /// Event ids are this prefix and a counter, because secure random numbers may block.
  private final long idPrefix = ThreadLocalRandom.current().nextLong();

  private final AtomicLong requests = new AtomicLong();

  private AuditLog(List<AuditSink> sinks, boolean includeReads, Clock clock) {
    this.sinks = List.copyOf(sinks);
    this.includeReads = includeReads;
    this.clock = clock;
  }

  /// @throws IOException if the file of a sink cannot be created
  public static AuditLog open(AuditConfig config, Metrics metrics, Clock clock) throws IOException {
    if (!config.enabled()) {
      return DISABLED;
    }
    List<AuditSink> sinks = new ArrayList<>();
    for (AuditConfig.Sink sink : config.sinks()) {
      try {
        sinks.add(
            new AuditSink(
                sink,
                new LogFile(sink, clock),
                writer(),
                metrics.counter(CounterMetric.AUDIT_DROPPED, sink.name())));
      } catch (IOException e) {
        close(sinks);
        throw new IOException(
            "cannot open the audit log " + sink.path() + ": " + FileErrors.describe(e), e);
      }
    }
    return new AuditLog(sinks, config.includeReads(), clock);
  }

  /// One thread, which ends when it is idle.
  private static Executor writer() {
    return ThreadPool.of("audit-log", 1).endingWhenIdle();
  }

  public boolean isEnabled() {
    return !sinks.isEmpty();
  }

  boolean includesReads() {
    return includeReads;
  }

  boolean isEnforced() {
    return sinks.stream().anyMatch(AuditSink::isEnforced);
  }

  Instant now() {
    return clock.now();
  }

  UUID nextId() {
    return new UUID(idPrefix, requests.incrementAndGet());
  }

  /// Returns whether all enforced sinks have stored the event.
  CompletableFuture<Boolean> append(String json, boolean isOutcome) {
    CompletableFuture<Boolean> stored = CompletableFuture.completedFuture(true);
    for (AuditSink sink : sinks) {
      CompletableFuture<Boolean> written = sink.append(json, isOutcome);
      if (sink.isEnforced()) {
        stored = stored.thenCombine(written, Boolean::logicalAnd);
      }
    }
    return stored;
  }

  /// Writes the queued events and closes the files.
  @Override
  public void close() {
    close(sinks);
  }

  private static void close(List<AuditSink> sinks) {
    for (AuditSink sink : sinks) {
      sink.close().completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
  }
}
