package org.consulkv.telemetry.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.ForwardingLog;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

/// Adds metrics for proposals and read barriers to a log.
///
/// Threading: as the underlying log.
public final class InstrumentedLog<R> extends ForwardingLog<R> {
  private final ReplicatedLog<R> log;
  private final Counter applied;
  private final Sample commitTime;
  private final CommandSamples writes;
  private final Counter leaderChecks;
  private final Sample leaderCheckTime;

  public InstrumentedLog(ReplicatedLog<R> log, Metrics metrics) {
    super(log);
    this.log = log;
    this.applied = metrics.counter(CounterMetric.RAFT_APPLY);
    this.commitTime = metrics.sample(SampleMetric.RAFT_COMMIT_TIME);
    this.writes = CommandSamples.ofWrites(metrics);
    this.leaderChecks = metrics.counter(CounterMetric.RAFT_VERIFY_LEADER);
    this.leaderCheckTime = metrics.sample(SampleMetric.RPC_CONSISTENT_READ);
  }

  @Override
  public CompletableFuture<R> propose(Bytes command) {
    long start = System.nanoTime();
    applied.add(1);
    Sample commandTime = writes.of(command);
    CompletableFuture<R> outcome = log.propose(command);
    var _ =
        outcome.thenRun(() -> {
          long nanos = System.nanoTime() - start;
          commitTime.record(nanos);
          commandTime.record(nanos);
        });
    return outcome;
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return measured(log.readBarrier());
  }

  @Override
  public CompletableFuture<Boolean> tryReadBarrier() {
    return measured(log.tryReadBarrier());
  }

  private <T> CompletableFuture<T> measured(CompletableFuture<T> barrier) {
    if (!barrier.isDone()) { // waits for other servers
      leaderChecks.add(1);
      long start = System.nanoTime();
      var _ = barrier.thenRun(() -> leaderCheckTime.record(System.nanoTime() - start));
    }
    return barrier;
  }

  @Override
  public boolean leads() {
    return log.leads();
  }

  @Override
  public LogStatus status() {
    return log.status();
  }

  @Override
  public void onLeadership(LeadershipListener listener) {
    log.onLeadership(listener);
  }

  @Override
  public Optional<String> leader() {
    return log.leader();
  }

  @Override
  public Duration lastContact() {
    return log.lastContact();
  }
}
