package org.consulkv.server.engine.log;

import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage.Continuation;
import org.consulkv.state.StateVersion;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.kv.FenceOffset;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides where indexes and fencing tokens continue after a restore or a recovery (ADR 0219).
///
/// Indexes skip [FenceOffset#GAP], so that they pass those that clients have from the lost writes,
/// and stay small. Tokens continue from the leader's time; see [FenceOffset]. Servers of state
/// version 5 know no offset, so there the index itself jumps to that time.
///
/// Threading: thread-safe.
public final class IndexJump {
  private static final Logger LOG = LoggerFactory.getLogger(IndexJump.class);

  /// The year 2112. Tokens must stay below 2^53, up to which every JSON parser is exact, also if a
  /// clock is set to a later time.
  private static final long MAX_CLOCK_MICROS = 1L << 52;

  /// The jump of a state of version 5 that is ahead of the clock, which then proves nothing.
  private static final long BLIND_JUMP = 1L << 32;

  private final Clock clock;
  private final Supplier<String> cluster;

  /// @param cluster returns the identity of the cluster
  public IndexJump(Clock clock, Supplier<String> cluster) {
    this.clock = clock;
    this.cluster = cluster;
  }

  /// Returns where the present state continues when a snapshot replaces it.
  ///
  /// @param isCopy whether the snapshot is of a followed cluster. Such copies arrive without end,
  ///   so a gap above each previous one would soon take indexes beyond 32 bits
  public Continuation afterRestore(Snapshot present, long savedIndex, boolean isCopy) {
    if (present.version() < StateVersion.FENCE_OFFSET) {
      return new Continuation(clockIndex(savedIndex, present.index()), 0);
    }
    long own = present.index() + (isCopy ? 0 : FenceOffset.GAP);
    return new Continuation(Math.max(savedIndex + FenceOffset.GAP, own), nowMicros());
  }

  /// Returns the first command of a recovered cluster.
  RestoreCommand.Jump afterRecovery(Snapshot present) {
    return present.version() < StateVersion.FENCE_OFFSET
        ? new RestoreCommand.Jump(clockIndex(present.index(), 0), 0, "")
        : new RestoreCommand.Jump(present.index() + FenceOffset.GAP, nowMicros(), cluster.get());
  }

  /// Warns if the clock was too far behind to raise the tokens of a restored or recovered state.
  public void checkClock(Snapshot continued) {
    long token = FenceOffset.of(continued).tokenAt(continued.index() + 1);
    if (token - nowMicros() >= FenceOffset.GAP) {
      LOG.atWarn()
          .addKeyValue("token", token)
          .addKeyValue("clock", clock.now().truncatedTo(ChronoUnit.SECONDS))
          .log("fencing tokens are ahead of the clock, check the time of this server");
    }
  }

  /// @param knownIndex up to which this cluster knows what was given out; 0 if it has lost that
  private long clockIndex(long index, long knownIndex) {
    long now = nowMicros();
    return index < now || index <= knownIndex ? Math.max(index, now) : index + BLIND_JUMP;
  }

  private long nowMicros() {
    long micros = TimeUnit.MILLISECONDS.toMicros(clock.now().toEpochMilli());
    return Math.clamp(micros, 1, MAX_CLOCK_MICROS);
  }

  /// Whether the cluster was recovered, and may not have jumped since. A jump of state version 5
  /// leaves no record, but a leader names its cluster in the activity log only after it.
  boolean isDueAfterRecovery(Snapshot state) {
    String identity = cluster.get();
    return Timeline.isRecovered(identity)
        && !FenceOffset.of(state).recoveredCluster().equals(identity)
        && !ActivityStatus.of(state, WatchSet.NONE).servers().cluster().equals(identity);
  }
}
