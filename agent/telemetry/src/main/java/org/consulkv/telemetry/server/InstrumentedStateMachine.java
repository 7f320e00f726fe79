package org.consulkv.telemetry.server;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.StateMachine;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

/// Measures under Consul's names how long the state takes to apply commands, and to capture, write
/// and restore snapshots.
///
/// Threading: as the underlying state machine.
public final class InstrumentedStateMachine<R> implements StateMachine<R> {
  private static final double NANOS_PER_MILLI = 1e6;
  private static final long SATURATION_PERIOD_NANOS = 1_000_000_000;

  private final StateMachine<R> machine;
  private final Sample applyTime;
  private final CommandSamples commands;
  private final Sample captureTime;
  private final Sample writeTime;
  private final Sample persistTime;
  private final Sample restoreTime;
  private final Sample saturation;
  private long periodStartNanos = System.nanoTime();
  private long busyNanos;
  private volatile int lastBatch;
  private volatile long lastRestoreNanos;

  public InstrumentedStateMachine(StateMachine<R> machine, Metrics metrics) {
    this.machine = machine;
    applyTime = metrics.sample(SampleMetric.RAFT_FSM_APPLY);
    commands = CommandSamples.ofState(metrics);
    captureTime = metrics.sample(SampleMetric.RAFT_FSM_SNAPSHOT);
    writeTime = metrics.sample(SampleMetric.RAFT_SNAPSHOT_PERSIST);
    persistTime = metrics.sample(SampleMetric.FSM_PERSIST);
    restoreTime = metrics.sample(SampleMetric.RAFT_FSM_RESTORE);
    saturation = metrics.sample(SampleMetric.RAFT_THREAD_FSM_SATURATION);
    metrics.gauge(GaugeMetric.RAFT_COMMIT_NUM_LOGS, () -> lastBatch);
    metrics.gauge(
        GaugeMetric.RAFT_FSM_LAST_RESTORE_DURATION, () -> lastRestoreNanos / NANOS_PER_MILLI);
  }

  @Override
  public List<R> apply(List<Bytes> batch) {
    long start = System.nanoTime();
    List<R> outcomes = machine.apply(batch);
    long nanos = System.nanoTime() - start;
    applyTime.record(nanos);
    lastBatch = batch.size();
    long each = nanos / Math.max(1, batch.size()); // reading the clock for each is too slow
    for (Bytes command : batch) {
      commands.of(command).record(each);
    }
    addBusyTime(nanos, start + nanos);
    return outcomes;
  }

  private void addBusyTime(long nanos, long nowNanos) {
    busyNanos += nanos;
    long periodNanos = nowNanos - periodStartNanos;
    if (periodNanos >= SATURATION_PERIOD_NANOS) {
      saturation.record((long) (NANOS_PER_MILLI * (double) busyNanos / (double) periodNanos));
      periodStartNanos = nowNanos;
      busyNanos = 0;
    }
  }

  @Override
  public void enterTerm(long term) {
    machine.enterTerm(term);
  }

  @Override
  public long stagedBytes() {
    return machine.stagedBytes();
  }

  @Override
  public long erasureIndex() {
    return machine.erasureIndex();
  }

  @Override
  public SnapshotImage capture() {
    long start = System.nanoTime();
    SnapshotImage image = machine.capture();
    captureTime.record(System.nanoTime() - start);
    return out -> {
      long writeStart = System.nanoTime();
      image.writeTo(out);
      long nanos = System.nanoTime() - writeStart;
      writeTime.record(nanos);
      persistTime.record(nanos);
    };
  }

  @Override
  public void restore(InputStream in) throws IOException {
    long start = System.nanoTime();
    machine.restore(in);
    long nanos = System.nanoTime() - start;
    lastRestoreNanos = nanos;
    restoreTime.record(nanos);
  }
}
