package org.consulkv.server.engine.log;

import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides the index at which a state continues after a restore or a recovery (ADR 0219).
///
/// Indexes are fencing tokens. The cluster that the state comes from has given out later ones, and
/// so has every other cluster that restored it. No state records them, so the leader jumps to its
/// time in microseconds since 1970. No cluster applies a million commands a second, so none that
/// began at index 1, or jumped earlier, has reached that index.
///
/// Threading: thread-safe.
public final class IndexJump {
  private static final Logger LOG = LoggerFactory.getLogger(IndexJump.class);

  /// The year 2112. Indexes must stay below 2^53, up to which every JSON parser is exact, also if a
  /// clock is set to a later time.
  private static final long MAX_CLOCK_INDEX = 1L << 52;

  /// The jump of a state that is ahead of the clock, which then proves nothing.
  private static final long BLIND_JUMP = 1L << 32;

  private final Clock clock;
  private final Supplier<String> cluster;

  /// @param cluster returns the identity of the cluster
  public IndexJump(Clock clock, Supplier<String> cluster) {
    this.clock = clock;
    this.cluster = cluster;
  }

  /// Returns the index at which a state with this index continues.
  ///
  /// @param knownIndex up to which this cluster knows what was given out; 0 if it has lost that
  public long from(long index, long knownIndex) {
    long now =
        Math.min(TimeUnit.MILLISECONDS.toMicros(clock.now().toEpochMilli()), MAX_CLOCK_INDEX);
    if (index < now || index <= knownIndex) {
      return Math.max(index, now);
    }
    LOG.atWarn()
        .addKeyValue("index", index)
        .addKeyValue("clock", clock.now().truncatedTo(ChronoUnit.SECONDS))
        .log("the index of the state is ahead of the clock, check the time of this server");
    return index + BLIND_JUMP;
  }

  /// Whether the cluster was recovered, and may not have jumped since. A leader records its cluster
  /// in the activity log only after its jump. Without that log, a needless jump does no harm.
  boolean isDueAfterRecovery(Snapshot state) {
    String identity = cluster.get();
    return Timeline.isRecovered(identity)
        && !ActivityStatus.of(state, WatchSet.NONE).servers().cluster().equals(identity);
  }
}
