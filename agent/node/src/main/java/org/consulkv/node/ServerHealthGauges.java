package org.consulkv.node;

import java.time.Instant;
import org.consulkv.node.cluster.ClusterMembership;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.ports.LogStatus;
import org.consulkv.server.Server;
import org.consulkv.server.acl.AclReplicator;

/// Gauges for the health and capacity of the servers. The leader knows the health of all servers; a
/// follower only reports whether there is a leader.
final class ServerHealthGauges {
  private ServerHealthGauges() {}

  static void register(
      Metrics metrics, Server server, ClusterMembership cluster, String datacenter) {
    StateGauges.register(metrics, server.reads()::snapshot, datacenter);
    metrics.gauge("raft.applied_index", () -> server.status().appliedIndex());
    metrics.gauge("raft.last_index", () -> server.status().lastLogIndex());
    metrics.gauge("raft.commitIndex", () -> server.status().commitIndex());
    metrics.gauge("server.isLeader", () -> server.leads() ? 1 : 0);
    metrics.gauge("autopilot.failure_tolerance", () -> failureTolerance(server));
    metrics.gauge("autopilot.healthy", () -> healthy(server));
    metrics.gauge("autopilot.replicas_differing", () -> server.replicas().differing());
    metrics.gauge("raft.peers", () -> server.status().peers().size());
    metrics.gauge("members.servers", () -> server.status().peers().size());
    metrics.gauge("members.clients", cluster::clients);
    metrics.gauge("state.kv_entries", () -> server.store().keys(), "datacenter", datacenter);
    metrics.gauge("state.store_bytes", () -> server.capacity().used());
    metrics.gauge("state.store_capacity_bytes", () -> server.capacity().known());
    metrics.gauge("session_ttl.active", () -> server.sessions().timed());
    if (server.config().acl().secondary().isPresent()) {
      registerReplication(metrics, server.aclReplicator(), server.config().acl().storesTokens());
    }
  }

  private static void registerReplication(
      Metrics metrics, AclReplicator replicator, boolean withTokens) {
    String prefix = "leader.replication.acl-";
    metrics.gauge(prefix + "policies.status", () -> replicating(replicator.status()));
    metrics.gauge(prefix + "policies.index", () -> replicator.status().indexes().policies());
    metrics.gauge(prefix + "roles.status", () -> replicating(replicator.status()));
    metrics.gauge(prefix + "roles.index", () -> replicator.status().indexes().roles());
    if (withTokens) {
      metrics.gauge(prefix + "tokens.status", () -> replicating(replicator.status()));
      metrics.gauge(prefix + "tokens.index", () -> replicator.status().indexes().tokens());
    }
  }

  /// 1 if this server replicates and its last round succeeded.
  private static int replicating(AclReplicator.Status status) {
    Instant success = status.lastSuccess();
    Instant error = status.lastError();
    return status.running() && success != null && (error == null || success.isAfter(error)) ? 1 : 0;
  }

  /// 1 if all servers are healthy.
  private static int healthy(Server server) {
    if (server.leads()) {
      return server.autopilot().health().healthy() ? 1 : 0;
    }
    return server.leader().isPresent() ? 1 : 0;
  }

  /// How many voters may fail before the majority is lost.
  private static int failureTolerance(Server server) {
    if (server.leads()) {
      return server.autopilot().health().failureTolerance();
    }
    long voters = server.status().peers().stream().filter(LogStatus.Peer::voter).count();
    return (int) Math.max(0, (voters - 1) / 2);
  }
}
