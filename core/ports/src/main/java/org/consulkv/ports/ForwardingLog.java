package org.consulkv.ports;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// The base of a log that wraps another one, and leaves its storage and its members as they are.
///
/// Threading: as the underlying log.
public abstract class ForwardingLog<R> implements ReplicatedLog<R> {
  private final ReplicatedLog<R> log;

  protected ForwardingLog(ReplicatedLog<R> log) {
    this.log = log;
  }

  @Override
  public Duration timeWithoutLeader(long afterTerm, long term) {
    return log.timeWithoutLeader(afterTerm, term);
  }

  @Override
  public void proposeTogether(Runnable proposals) {
    log.proposeTogether(proposals);
  }

  @Override
  public long appliedIndex() {
    return log.appliedIndex();
  }

  @Override
  public CompletableFuture<Void> reached(long index) {
    return log.reached(index);
  }

  @Override
  public void setReaders(BooleanSupplier hasReaders) {
    log.setReaders(hasReaders);
  }

  @Override
  public CompletableFuture<Void> deferredApplied() {
    return log.deferredApplied();
  }

  @Override
  public void onLeaderReady(Runnable listener) {
    log.onLeaderReady(listener);
  }

  @Override
  public CompletableFuture<Void> compact() {
    return log.compact();
  }

  @Override
  public LogHealth health() {
    return log.health();
  }

  @Override
  public LogMembership membership() {
    return log.membership();
  }

  @Override
  public void close() {
    log.close();
  }
}
