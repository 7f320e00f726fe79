package org.consulkv.server.discovery.removal;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.Clock;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The period after an outage in which the leader removes nothing, because the state may lack
/// results that agents could not report. All automatic removals of the leader ask this object.
///
/// A leader cannot know how long there was none, so each leadership starts with the period. A
/// leader that has lost all its client agents is cut off from them, which is an outage too.
///
/// Threading: guarded by its own lock.
public final class OutageGrace {
  private static final Logger LOG = LoggerFactory.getLogger(OutageGrace.class);

  /// An agent finds the servers again within 30 s, and then repeats a failed sync within seconds.
  private static final Duration MIN_PERIOD = Duration.ofMinutes(1);

  /// Agents spread their retries over this time for each member.
  public static final Duration SPREAD_PER_MEMBER = Duration.ofMillis(3);

  /// Fewer client agents may well have failed together.
  private static final int MIN_CUT_OFF = 3;

  private final Supplier<Snapshot> state;
  private final Clock clock;

  private int members;
  private OptionalLong allLostSinceNanos = OptionalLong.empty();
  private boolean cutOff;
  private long returnNanos;

  /// The index at the end of the last outage; 0 in a new cluster.
  private long returnIndex;

  public OutageGrace(Supplier<Snapshot> state, Clock clock) {
    this.state = state;
    this.clock = clock;
  }

  /// Starts the period when this server becomes the leader.
  public synchronized void start() {
    allLostSinceNanos = OptionalLong.empty();
    cutOff = false;
    returned();
  }

  private void returned() {
    Snapshot now = state.get();
    returnNanos = clock.nanos();
    returnIndex = now.lastIndex(CatalogTables.NODES) == 0 ? 0 : now.index();
  }

  /// Records the numbers of client agents.
  ///
  /// @param limit the time after which agents that are all lost count as failed after all
  public synchronized void observe(int alive, int failed, Duration limit) {
    members = alive + failed;
    long nowNanos = clock.nanos();
    boolean allLost = alive == 0 && failed >= MIN_CUT_OFF;
    long sinceNanos = allLostSinceNanos.orElse(nowNanos);
    allLostSinceNanos = allLost ? OptionalLong.of(sinceNanos) : OptionalLong.empty();

    boolean wasCutOff = cutOff;
    cutOff = allLost && nowNanos - sinceNanos < limit.toNanos();
    if (cutOff && !wasCutOff) {
      LOG.atWarn()
          .addKeyValue("agents", failed)
          .log("all client agents have failed, suspending automatic removal; check the network");
    } else if (wasCutOff && !cutOff) {
      LOG.info("resuming automatic removal after the loss of all client agents");
      returned();
    }
  }

  /// The time that an agent gets to report after it has returned.
  public synchronized Duration period() {
    return MIN_PERIOD.plus(Durations.multiply(SPREAD_PER_MEMBER, members));
  }

  /// The time until failures count again; zero if they do.
  ///
  /// @param createIndex of the row that would be removed; no outage has affected a later one
  public synchronized Duration remaining(long createIndex) {
    if (cutOff) {
      return period();
    }
    Duration left = period().minusNanos(clock.nanos() - returnNanos);
    return createIndex > returnIndex || left.isNegative() ? Duration.ZERO : left;
  }

  /// Whether the period lasts for the oldest rows.
  public boolean isRunning() {
    return remaining(1).isPositive();
  }
}
