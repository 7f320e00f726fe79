package org.consulkv.simulator.log;

import java.time.Duration;
import org.consulkv.consensus.config.RatisLogConfig;

/// The settings that all servers of a [LogGroup] share.
///
/// @param raftMultiplier `performance.raft_multiplier`; scales the timeouts as it does for Ratis
/// @param maxDelay the longest time that a server takes to sync or apply an entry, or to notify its
///   listeners; positive
/// @param snapshotEntries a server takes a snapshot after it has applied so many entries
/// @param trailingEntries the entries before its snapshot that a leader can still send. A follower
///   that lacks an earlier one installs the snapshot
public record LogSettings(
    int raftMultiplier, Duration maxDelay, int snapshotEntries, int trailingEntries) {
  public static final LogSettings DEFAULT = new LogSettings(5, Duration.ofMillis(2), 200, 20);

  /// The minimum; the maximum is twice as long.
  Duration electionTimeout() {
    return Duration.ofMillis(RatisLogConfig.electionMillis(raftMultiplier));
  }
}
