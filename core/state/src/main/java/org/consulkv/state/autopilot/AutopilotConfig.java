package org.consulkv.state.autopilot;

import java.time.Duration;

/// Autopilot's configuration (`/v1/operator/autopilot/configuration`).
///
/// @param cleanupDeadServers whether to remove failed servers from the Raft group
/// @param lastContactThreshold a server is unhealthy if it heard from the leader longer ago than
///   this
/// @param maxTrailingLogs a server is unhealthy if it is more log entries behind the leader
/// @param minQuorum minimum number of servers to keep when failed ones are removed
/// @param serverStabilizationTime how long a new server must be healthy before it becomes a voter
/// @param redundancyZoneTag stored and reported only
/// @param disableUpgradeMigration stored and reported only
/// @param upgradeVersionTag stored and reported only
public record AutopilotConfig(
    boolean cleanupDeadServers,
    Duration lastContactThreshold,
    long maxTrailingLogs,
    long minQuorum,
    Duration serverStabilizationTime,
    String redundancyZoneTag,
    boolean disableUpgradeMigration,
    String upgradeVersionTag,
    long createIndex,
    long modifyIndex) {

  /// The configuration until an operator writes one.
  public static final AutopilotConfig DEFAULT =
      new AutopilotConfig(
          true, Duration.ofMillis(200), 250, 0, Duration.ofSeconds(10), "", false, "", 0, 0);

  AutopilotConfig withIndexes(long created, long modified) {
    return new AutopilotConfig(
        cleanupDeadServers,
        lastContactThreshold,
        maxTrailingLogs,
        minQuorum,
        serverStabilizationTime,
        redundancyZoneTag,
        disableUpgradeMigration,
        upgradeVersionTag,
        created,
        modified);
  }
}
