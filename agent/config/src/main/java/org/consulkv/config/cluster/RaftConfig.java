package org.consulkv.config.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.state.autopilot.AutopilotConfig;

/// Settings of servers: the keys `raft_…`, `performance`, `autopilot`, `snapshot_agent` and
/// `server_rejoin_age_max`.
///
/// @param multiplier 1 to 10, multiplies Raft's timeouts
/// @param preVote whether a server asks if it could win before it starts an election
/// @param rpcHoldTimeout how long a request waits while there is no leader
/// @param leaveDrainTime how long a leaving server continues to answer requests
/// @param autopilot the initial configuration of a new cluster; later it is part of the state
/// @param schedule when the leader saves snapshots automatically
/// @param rejoinAgeMax a server that was stopped for longer refuses to start
public record RaftConfig(
    int protocol,
    int multiplier,
    boolean preVote,
    int snapshotThreshold,
    Duration snapshotInterval,
    int trailingLogs,
    Duration rpcHoldTimeout,
    Duration leaveDrainTime,
    AutopilotConfig autopilot,
    SnapshotSchedule schedule,
    Duration rejoinAgeMax) {

  public RaftConfig {
    if (multiplier < 1 || multiplier > 10) {
      throw new ConfigException(
          "performance.raft_multiplier cannot be " + multiplier + ". Must be between 1 and 10");
    }
    if (protocol < 2 || protocol > 3) {
      throw ConfigException.about(
          "raft_protocol",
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

  public static RaftConfig of(ConfigValues values) {
    return new RaftConfig(
        values.nonZeroInteger("raft_protocol"),
        values.integer("performance.raft_multiplier"),
        !values.flag("raft_prevote_disabled"),
        values.nonZeroInteger("raft_snapshot_threshold"),
        values.nonZeroDuration("raft_snapshot_interval"),
        values.nonZeroInteger("raft_trailing_logs"),
        values.duration("performance.rpc_hold_timeout"),
        values.duration("performance.leave_drain_time"),
        autopilot(values),
        snapshots(values),
        values.duration("server_rejoin_age_max"));
  }

  private static AutopilotConfig autopilot(ConfigValues values) {
    return new AutopilotConfig(
        values.flag("autopilot.cleanup_dead_servers"),
        notNegativeDuration(values, "autopilot.last_contact_threshold"),
        notNegative(values, "autopilot.max_trailing_logs"),
        notNegative(values, "autopilot.min_quorum"),
        notNegativeDuration(values, "autopilot.server_stabilization_time"),
        values.text("autopilot.redundancy_zone_tag"),
        values.flag("autopilot.disable_upgrade_migration"),
        values.text("autopilot.upgrade_version_tag"),
        0,
        0);
  }

  private static SnapshotSchedule snapshots(ConfigValues values) {
    return new SnapshotSchedule(
        notNegativeDuration(values, "snapshot_agent.snapshot.interval"),
        values.integer("snapshot_agent.snapshot.retain"),
        values.optionalText("snapshot_agent.local_storage.path").map(Path::of),
        new SnapshotCommandConfig(
            values.texts("snapshot_agent.command.args"),
            values.duration("snapshot_agent.command.timeout")));
  }

  private static Duration notNegativeDuration(ConfigValues values, String key) {
    Duration value = values.duration(key);
    ConfigValidation.requireNotNegative(key, value);
    return value;
  }

  private static long notNegative(ConfigValues values, String key) {
    long value = values.whole(key);
    ConfigValidation.requireNotNegative(key, value);
    return value;
  }

  /// `snapshot_agent`: when the leader saves snapshots automatically, and where.
  ///
  /// @param interval zero to disable
  /// @param retain how many files to keep; the oldest are deleted first
  /// @param directory empty for `snapshots` in the data directory
  public record SnapshotSchedule(
      Duration interval, int retain, Optional<Path> directory, SnapshotCommandConfig command) {

    private static final Duration SHORTEST = Duration.ofSeconds(10);

    public SnapshotSchedule {
      if (!interval.isZero() && interval.compareTo(SHORTEST) < 0) {
        throw new ConfigException("snapshot_agent.snapshot.interval must be at least 10s, or 0");
      }
      ConfigValidation.requirePositive("snapshot_agent.snapshot.retain", retain);
    }
  }

  /// `snapshot_agent.command`: the program that receives each scheduled snapshot.
  ///
  /// @param args empty for none; may contain credentials
  public record SnapshotCommandConfig(List<String> args, Duration timeout) {
    public SnapshotCommandConfig {
      args = List.copyOf(args);
      if (!args.isEmpty() && args.getFirst().isBlank()) {
        throw new ConfigException("snapshot_agent.command.args must start with a program");
      }
      ConfigValidation.requirePositive("snapshot_agent.command.timeout", timeout);
    }

    @Override
    public String toString() {
      return "SnapshotCommandConfig[args=hidden, timeout=" + timeout + "]";
    }
  }
}
