package org.consulkv.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.consulkv.state.autopilot.AutopilotConfig;

/// Settings of servers: the keys `raft_…`, `performance`, `autopilot`, `snapshot_agent` and
/// `server_rejoin_age_max`.
///
/// @param multiplier 1 to 10, multiplies Raft's timeouts
/// @param rpcHoldTimeout how long a request waits while there is no leader
/// @param leaveDrainTime how long a leaving server continues to answer requests
/// @param autopilot the initial configuration of a new cluster; later it is part of the state
/// @param schedule when the leader saves snapshots automatically
/// @param rejoinAgeMax a server that was stopped for longer refuses to start
public record RaftConfig(
    int protocol,
    int multiplier,
    int snapshotThreshold,
    Duration snapshotInterval,
    int trailingLogs,
    Duration rpcHoldTimeout,
    Duration leaveDrainTime,
    AutopilotConfig autopilot,
    SnapshotSchedule schedule,
    Duration rejoinAgeMax) {

  public static final RaftConfig DEFAULT =
      new RaftConfig(
          3,
          5,
          16384,
          Duration.ofSeconds(30),
          10240,
          Duration.ofSeconds(7),
          Duration.ofSeconds(5),
          AutopilotConfig.DEFAULT,
          SnapshotSchedule.NONE,
          Duration.ofDays(7));

  public RaftConfig {
    if (multiplier < 1 || multiplier > 10) {
      throw new ConfigException(
          "performance.raft_multiplier cannot be " + multiplier + ". Must be between 1 and 10");
    }
    if (protocol < 2 || protocol > 3) {
      throw new ConfigException(
          "raft_protocol version "
              + protocol
              + " is not supported by this version; expected 2 or 3");
    }
    ConfigValidation.requirePositive("raft_snapshot_threshold", snapshotThreshold);
    ConfigValidation.requirePositive("raft_trailing_logs", trailingLogs);
    ConfigValidation.requirePositive("raft_snapshot_interval", snapshotInterval);
    ConfigValidation.requireNotNegative("performance.rpc_hold_timeout", rpcHoldTimeout);
    ConfigValidation.requireNotNegative("performance.leave_drain_time", leaveDrainTime);
    ConfigValidation.requireAtLeast(
        "server_rejoin_age_max", rejoinAgeMax, Duration.ofHours(6), "6h0m0s");
  }

  /// Returns these settings with the reloadable ones of a newer configuration.
  RaftConfig reloaded(RaftConfig newer) {
    return new RaftConfig(
        protocol,
        multiplier,
        newer.snapshotThreshold,
        newer.snapshotInterval,
        newer.trailingLogs,
        rpcHoldTimeout,
        leaveDrainTime,
        autopilot,
        schedule,
        rejoinAgeMax);
  }

  /// `snapshot_agent`: when the leader saves snapshots automatically, and where.
  ///
  /// @param interval zero to disable
  /// @param retain how many files to keep; the oldest are deleted first
  /// @param directory empty for `snapshots` in the data directory
  public record SnapshotSchedule(Duration interval, int retain, Optional<Path> directory) {
    public static final SnapshotSchedule NONE =
        new SnapshotSchedule(Duration.ZERO, 30, Optional.empty());

    private static final Duration SHORTEST = Duration.ofSeconds(10);

    public SnapshotSchedule {
      if (!interval.isZero() && interval.compareTo(SHORTEST) < 0) {
        throw new ConfigException("snapshot_agent.snapshot.interval must be at least 10s, or 0");
      }
      ConfigValidation.requirePositive("snapshot_agent.snapshot.retain", retain);
    }
  }
}
