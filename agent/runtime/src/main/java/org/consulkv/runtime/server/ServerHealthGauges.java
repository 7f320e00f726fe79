package org.consulkv.runtime.server;

import java.time.Instant;
import java.util.EnumSet;
import org.consulkv.config.AgentConfig;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.autopilot.Autopilot;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.cluster.condition.ThresholdReport;
import org.consulkv.server.discovery.removal.RemovalBrake;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.server.security.acl.AclReplicator;
import org.consulkv.telemetry.metrics.DirectoryGauges;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.server.CallerGauges;
import org.consulkv.telemetry.server.StateGauges;

/// Gauges for the health and capacity of the servers. The leader knows the health of all servers; a
/// follower only reports whether there is a leader.
public final class ServerHealthGauges {
  private ServerHealthGauges() {}

  public static void register(
      Metrics metrics, Server server, ClusterMembership cluster, AgentConfig config, Clock clock) {
    String datacenter = config.node().datacenter();
    StateGauges.register(metrics, server, datacenter, clock);
    HealthThresholds thresholds = server.config().thresholds();
    metrics.gauge(
        GaugeMetric.HEALTH_BELOW_THRESHOLD,
        () -> ThresholdReport.ofServices(server.reads().uncheckedSnapshot(), thresholds).size(),
        "service");
    metrics.gauge(
        GaugeMetric.HEALTH_BELOW_THRESHOLD,
        () -> ThresholdReport.ofKeyPrefixes(server.reads().uncheckedSnapshot(), thresholds).size(),
        "key_prefix");
    CallerGauges.register(metrics, server.load()::rates);
    metrics.gauge(GaugeMetric.RAFT_APPLIED_INDEX, () -> server.status().appliedIndex());
    metrics.gauge(GaugeMetric.RAFT_LAST_INDEX, () -> server.status().lastLogIndex());
    metrics.gauge(GaugeMetric.RAFT_COMMIT_INDEX, () -> server.status().commitIndex());
    metrics.gauge(GaugeMetric.RAFT_TERM, () -> server.status().term());
    metrics.gauge(GaugeMetric.SERVER_IS_LEADER, () -> server.leads() ? 1 : 0);
    metrics.gauge(GaugeMetric.AUTOPILOT_FAILURE_TOLERANCE, () -> failureTolerance(server));
    metrics.gauge(GaugeMetric.AUTOPILOT_HEALTHY, () -> healthy(server));
    metrics.gauge(GaugeMetric.AUTOPILOT_REPLICAS_DIFFERING, () -> server.replicas().differing());
    metrics.gauge(GaugeMetric.RAFT_PEERS, () -> server.status().peers().size());
    metrics.gauge(GaugeMetric.MEMBERS_SERVERS, () -> server.status().peers().size());
    metrics.gauge(GaugeMetric.MEMBERS_CLIENTS, cluster::clients);

    metrics.gauge(GaugeMetric.STATE_STORE_BYTES, () -> server.capacity().used());
    metrics.gauge(GaugeMetric.STATE_STORE_CAPACITY_BYTES, () -> server.capacity().known());
    metrics.gauge(GaugeMetric.SESSION_TTL_ACTIVE, () -> server.capability(Sessions.class).timed());
    for (RemovalBrake.Kind kind : RemovalBrake.Kind.values()) {
      metrics.gauge(
          GaugeMetric.REMOVAL_BRAKE_HOLDS,
          () -> server.capability(Removals.class).holds(kind).size(),
          kind.word());
    }
    config
        .process()
        .dataDir()
        .ifPresent(data -> {
          var disk = new DirectoryGauges(data.resolve("raft"), WorkerThreads.of("disk-gauges", 1));
          metrics.gauge(GaugeMetric.RAFT_DISK_BYTES, disk::usedBytes);
          metrics.gauge(GaugeMetric.RAFT_DISK_AVAILABLE_BYTES, disk::availableBytes);
        });
    registerConditions(metrics, server.conditions());
    if (server.config().acl().secondary().isPresent()) {
      registerReplication(
          metrics, server.capability(AclReplicator.class), server.config().acl().storesTokens());
    }
  }

  /// Each server also counts the others, because a damaged one may be unable to check the token of
  /// a scraper.
  static void registerConditions(Metrics metrics, ServerConditions conditions) {
    metrics.gauge(
        GaugeMetric.SERVER_SICK, () -> conditions.health().condition().isHealthy() ? 0 : 1);
    metrics.gauge(
        GaugeMetric.RAFT_AWAITED_VOTERS,
        () ->
            conditions.all().values().stream()
                .flatMap(it -> conditions.absent(it).stream())
                .distinct()
                .count());
    for (Cause cause : EnumSet.complementOf(EnumSet.of(Cause.NONE))) {
      metrics.gauge(
          GaugeMetric.RAFT_SICK_SERVERS,
          () -> conditions.all().values().stream().filter(it -> it.cause() == cause).count(),
          ConditionReport.word(cause));
    }
  }

  private static void registerReplication(
      Metrics metrics, AclReplicator replicator, boolean withTokens) {
    metrics.gauge(
        GaugeMetric.LEADER_REPLICATION_ACL_POLICIES_STATUS, () -> replicating(replicator.status()));
    metrics.gauge(
        GaugeMetric.LEADER_REPLICATION_ACL_POLICIES_INDEX,
        () -> replicator.status().indexes().policies());
    metrics.gauge(
        GaugeMetric.LEADER_REPLICATION_ACL_ROLES_STATUS, () -> replicating(replicator.status()));
    metrics.gauge(
        GaugeMetric.LEADER_REPLICATION_ACL_ROLES_INDEX,
        () -> replicator.status().indexes().roles());
    if (withTokens) {
      metrics.gauge(
          GaugeMetric.LEADER_REPLICATION_ACL_TOKENS_STATUS, () -> replicating(replicator.status()));
      metrics.gauge(
          GaugeMetric.LEADER_REPLICATION_ACL_TOKENS_INDEX,
          () -> replicator.status().indexes().tokens());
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
      return server.capability(Autopilot.class).health().healthy() ? 1 : 0;
    }
    return server.leader().isPresent() ? 1 : 0;
  }

  /// How many voters may fail before the majority is lost.
  private static int failureTolerance(Server server) {
    if (server.leads()) {
      return server.capability(Autopilot.class).health().failureTolerance();
    }
    long voters = server.status().peers().stream().filter(LogStatus.Peer::voter).count();
    return (int) Math.max(0, (voters - 1) / 2);
  }
}
