package org.consulkv.consensus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.batch.Batch;
import org.consulkv.consensus.batch.Batcher;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.LogStatus.Role;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.StateMachine;

/// The log of a single server that writes nothing to disk, for `-dev` and tests. It leads from the
/// start. Entries are dropped as soon as they are applied, so there is nothing to compact.
///
/// Threading: thread-safe. One thread applies entries, completes outcomes and calls listeners.
public final class InMemoryLog<R> implements ReplicatedLog<R> {
  private static final long TERM = 1;
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final Peer self;
  private final StateMachine<R> machine;
  private final Consumer<? super Throwable> fatal;
  private final Batcher<R> batcher;
  private final ExecutorService applyThread;

  /// Number of applied entries; written by the apply thread only.
  private volatile long applied;

  /// @param id this server's node id
  /// @param address the server address that [#status] reports, as `127.0.0.1:8300`
  /// @param fatal notified on the apply thread if applying a command failed; the log is closed by
  ///   then and the node must stop
  public InMemoryLog(
      String id,
      String address,
      StateMachine<R> machine,
      Consumer<? super Throwable> fatal,
      LogLimits limits) {
    this.self = new Peer(id, address, true);
    this.machine = machine;
    this.fatal = fatal;
    this.batcher = new Batcher<>(limits, Batcher.Linger.NEVER, this::append);
    this.applyThread = ThreadPool.of("log-apply", 1);
  }

  @Override
  public CompletableFuture<R> propose(Bytes command) {
    return batcher.propose(command);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return DONE;
  }

  @Override
  public LogStatus status() {
    long index = applied;
    return new LogStatus(
        self.id(),
        Role.LEADER,
        Optional.of(self.id()),
        List.of(self),
        0,
        TERM,
        index,
        TERM,
        index,
        index,
        0,
        0,
        0,
        Duration.ZERO);
  }

  @Override
  public LogMembership membership() {
    return LogMembership.fixed("this server keeps its log in memory and cannot have other members");
  }

  @Override
  public void onLeadership(LeadershipListener listener) {
    try {
      applyThread.execute(() -> listener.leads(true));
    } catch (RejectedExecutionException closed) {
      // A closed log does not lead.
    }
  }

  /// Does nothing: there are no old entries.
  @Override
  public CompletableFuture<Void> compact() {
    return DONE;
  }

  @Override
  public void close() {
    batcher.close(new LogException(Reason.NO_LEADER, "the log is closed"));
    applyThread.shutdown(); // skips the remaining batches, which have failed
  }

  private void append(Batch<R> batch) {
    try {
      applyThread.execute(() -> apply(batch));
    } catch (RejectedExecutionException closed) {
      batch.fail(new LogException(Reason.NO_LEADER, "the log is closed", closed));
    }
  }

  private void apply(Batch<R> batch) {
    if (batch.isDone()) {
      return; // the log was closed meanwhile
    }
    batch.applying();
    List<R> outcomes;
    try {
      outcomes = machine.apply(batch.commands());
    } catch (Throwable broken) { // an Error as well: nothing more may be applied
      close();
      fatal.accept(broken);
      return;
    }
    long index = applied + 1;
    applied = index;
    batch.complete(outcomes);
  }
}
