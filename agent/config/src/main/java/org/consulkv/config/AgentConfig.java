package org.consulkv.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.TlsConfig.RpcTlsConfig;
import org.consulkv.config.definition.Definitions;
import org.consulkv.state.configentry.ConfigEntry;

/// The complete configuration of an agent, validated and with defaults for everything that is not
/// set.
///
/// Threading: immutable, so thread-safe.
public record AgentConfig(
    NodeConfig node,
    RoleConfig role,
    AddressConfig addresses,
    PortConfig ports,
    RaftConfig raft,
    GossipConfig gossip,
    JoinConfig join,
    LimitConfig limits,
    HttpConfig http,
    DnsConfig dns,
    UiConfig ui,
    QueryConfig queries,
    CacheConfig cache,
    KvConfig kv,
    SessionConfig sessions,
    AclConfig acl,
    CheckConfig checks,
    LogConfig log,
    AuditConfig audit,
    ConnectConfig connect,
    TelemetryConfig telemetry,
    LeaveConfig leave,
    ProcessConfig process,
    List<WatchConfig> watches,
    TlsConfig https,
    RpcTlsConfig rpcTls,
    Definitions definitions,
    List<ConfigEntry> configEntries) {
  public AgentConfig {
    configEntries = List.copyOf(configEntries);
    watches = List.copyOf(watches);
  }

  /// Returns this configuration with the reloadable settings of a newer one. All other settings
  /// need a restart.
  public AgentConfig reloaded(AgentConfig newer) {
    return new AgentConfig(
        node.reloaded(newer.node),
        role,
        addresses,
        ports,
        raft.reloaded(newer.raft),
        gossip,
        join,
        limits.reloaded(newer.limits),
        http,
        newer.dns,
        ui,
        queries,
        cache,
        kv,
        sessions,
        acl.reloaded(newer.acl),
        checks.reloaded(newer.checks),
        log.reloaded(newer.log),
        audit,
        connect,
        telemetry.reloaded(newer.telemetry),
        leave,
        process,
        newer.watches,
        newer.https,
        newer.rpcTls,
        newer.definitions,
        configEntries);
  }

  /// Which signals make the agent leave its pools before it stops.
  public record LeaveConfig(boolean onTerminate, boolean skipOnInterrupt) {
    public static final LeaveConfig SERVER = new LeaveConfig(false, true);
    public static final LeaveConfig CLIENT = new LeaveConfig(true, false);
  }

  /// Files of the agent's process.
  ///
  /// @param dataDir empty only in dev mode
  /// @param enableDebug whether `/debug/pprof` is available if access control is disabled
  public record ProcessConfig(
      Optional<Path> dataDir, Optional<Path> pidFile, boolean enableDebug) {}

  /// Whether the agent is a server, and how that server joins or starts a cluster.
  ///
  /// @param dev `-dev`: a single server on the loopback address that stores nothing on disk
  /// @param bootstrapExpect how many servers bootstrap the cluster together; 0 if not set
  /// @param readReplica whether this server receives all data but has no vote
  public record RoleConfig(
      boolean dev, boolean server, boolean bootstrap, int bootstrapExpect, boolean readReplica) {
    /// Whether this server may bootstrap a cluster without waiting for other servers.
    public boolean canBootstrapAlone() {
      return server && (dev || bootstrap || bootstrapExpect == 1);
    }
  }

  /// Limits for sessions.
  ///
  /// @param ttlMin `session_ttl_min` as configured; zero stands for the default of 10 s
  public record SessionConfig(Duration ttlMin) {
    public static final SessionConfig DEFAULT = new SessionConfig(Duration.ZERO);
  }

  /// Limits for blocking queries and stale reads.
  ///
  /// @param defaultTime how long a blocking query without `wait` waits
  /// @param maxTime the longest wait that a client may request
  /// @param discoveryMaxStale how old the state may be that discovery endpoints answer from; zero
  ///   requires the latest
  /// @param streaming `use_streaming_backend`: whether blocking health queries answer in the format
  ///   of Consul's streaming backend
  public record QueryConfig(
      Duration defaultTime, Duration maxTime, Duration discoveryMaxStale, boolean streaming) {
    public static final QueryConfig DEFAULT =
        new QueryConfig(Duration.ofMinutes(5), Duration.ofMinutes(10), Duration.ZERO, true);

    public QueryConfig {
      ConfigValidation.requirePositive("default_query_time", defaultTime);
      ConfigValidation.requirePositive("max_query_time", maxTime);
      if (maxTime.compareTo(defaultTime) < 0) {
        maxTime = defaultTime;
      }
    }
  }
}
