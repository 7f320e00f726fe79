package org.consulkv.server.cluster.autopilot;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.engine.peer.ClusterMember;
import org.jspecify.annotations.Nullable;

/// The health of all servers.
///
/// @param healthy whether all servers are healthy
/// @param failureTolerance how many voters can fail before there is no majority
public record ClusterHealth(boolean healthy, int failureTolerance, List<ServerHealth> servers) {
  /// The health of a server, as the leader sees it.
  ///
  /// @param host host and port of its server address, such as `10.0.0.1:8300`
  /// @param lastContact time since it heard from the leader; negative if it did not answer
  /// @param stableSince when `healthy` last changed
  /// @param condition null unless the server reports that it is degraded
  public record ServerHealth(
      String id,
      String name,
      String host,
      ClusterMember.Status status,
      String version,
      boolean leader,
      boolean voter,
      boolean readReplica,
      Duration lastContact,
      long lastTerm,
      long lastIndex,
      boolean healthy,
      Instant stableSince,
      @Nullable ConditionReport condition) {}

  public ClusterHealth {
    servers = List.copyOf(servers);
  }

  static ClusterHealth of(List<ServerHealth> servers) {
    int voters = 0;
    int healthyVoters = 0;
    boolean healthy = !servers.isEmpty();
    for (ServerHealth server : servers) {
      healthy &= server.healthy();
      voters += server.voter() ? 1 : 0;
      healthyVoters += server.voter() && server.healthy() ? 1 : 0;
    }
    return new ClusterHealth(healthy, Math.max(0, healthyVoters - (voters / 2 + 1)), servers);
  }
}
