package org.consulkv.server;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.ports.LogMembership;
import org.consulkv.server.engine.gateway.RequestLimit;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.autopilot.AutopilotConfig;

/// The components that a server needs to work with the other agents of its cluster.
///
/// @param pool the members of this datacenter
/// @param membership reads and changes the members of the Raft group
/// @param calls calls to other servers
/// @param cluster the cluster identity: an id, then a slash and another id for each recovery; empty
///   if there is none
/// @param autopilot autopilot's configuration for a new cluster
/// @param heartbeat interval of the leader's heartbeats to its followers
/// @param primaryDatacenter empty if this is the primary one
public record ClusterContext(
    ClusterMembers pool,
    LogMembership membership,
    ServerClient calls,
    Supplier<String> cluster,
    AutopilotConfig autopilot,
    Duration heartbeat,
    ServerObserver observer,
    String primaryDatacenter,
    RequestLimit requestLimit) {

  /// A server without other agents.
  public static ClusterContext none(ServerConfig config) {
    return of(ClusterMembers.alone(config.asMember()));
  }

  /// A server that sees other agents but cannot call them or change the Raft group.
  public static ClusterContext of(ClusterMembers pool) {
    return of(pool, "");
  }

  /// The same with a cluster identity.
  public static ClusterContext of(ClusterMembers pool, String cluster) {
    return new ClusterContext(
        pool,
        LogMembership.fixed("this server has no cluster"),
        ServerClient.none(),
        () -> cluster,
        AutopilotConfig.DEFAULT,
        Duration.ZERO,
        ServerObserver.NONE,
        "",
        RequestLimit.NONE);
  }
}
