package org.consulkv.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.api.ActivityConfig;
import org.consulkv.config.api.CacheConfig;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.config.api.KvConfig;
import org.consulkv.config.api.LastKnownConfig;
import org.consulkv.config.api.LimitConfig;
import org.consulkv.config.api.ProxyProtocolConfig;
import org.consulkv.config.api.UiConfig;
import org.consulkv.config.api.WatchConfig;
import org.consulkv.config.api.WatchConfigBuilder;
import org.consulkv.config.cluster.AddressConfig;
import org.consulkv.config.cluster.GossipConfig;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.config.cluster.PortConfig;
import org.consulkv.config.cluster.RaftConfig;
import org.consulkv.config.definition.DefinitionBuilder;
import org.consulkv.config.definition.Definitions;
import org.consulkv.config.health.AgentlessConfig;
import org.consulkv.config.health.CheckConfig;
import org.consulkv.config.health.HealthThresholdsBuilder;
import org.consulkv.config.health.RemovalBrakeConfig;
import org.consulkv.config.security.AclConfig;
import org.consulkv.config.security.AuditConfig;
import org.consulkv.config.security.ConnectConfig;
import org.consulkv.config.security.SecureConfig;
import org.consulkv.config.security.TlsConfig;
import org.consulkv.config.security.TlsConfig.RpcTlsConfig;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Host;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.server.discovery.removal.BrakeSettings;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.state.activity.ActivityRetention;
import org.consulkv.state.configentry.ConfigTree;
import org.consulkv.state.configentry.ConfigValue;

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
    ProxyProtocolConfig proxyProtocol,
    DnsConfig dns,
    UiConfig ui,
    QueryConfig queries,
    HealthThresholds thresholds,
    CacheConfig cache,
    LastKnownConfig lastKnown,
    KvConfig kv,
    ActivityRetention activity,
    SessionConfig sessions,
    AclConfig acl,
    SecureConfig secure,
    CheckConfig checks,
    BrakeSettings removalBrake,
    AgentlessConfig agentless,
    LogConfig log,
    AuditConfig audit,
    ConnectConfig connect,
    ConsulClientsConfig consulClients,
    TelemetryConfig telemetry,
    LeaveConfig leave,
    ProcessConfig process,
    List<WatchConfig> watches,
    TlsConfig https,
    RpcTlsConfig rpcTls,
    Definitions definitions,
    List<ConfigValue.Fields> configEntries) {
  public AgentConfig {
    configEntries = List.copyOf(configEntries);
    watches = List.copyOf(watches);
  }

  /// Builds the sections in Consul's order, which decides the first error.
  ///
  /// @param started the machine as it was at the start, for the keys that a reload does not apply
  /// @param current the machine as it is now, for the others
  /// @throws ConfigException with the first error
  static AgentConfig of(ConfigValues values, Host started, Host current) {
    LogConfig log = LogConfig.of(values);
    NodeConfig node = NodeConfig.of(values, started);
    ProcessConfig process = ProcessConfig.of(values);
    RoleConfig role = RoleConfig.of(values);
    PortConfig ports = PortConfig.of(values);
    AddressConfig addresses = AddressConfig.of(values, started, ports);
    return new AgentConfig(
        node,
        role,
        addresses,
        ports,
        RaftConfig.of(values),
        GossipConfig.of(values),
        JoinConfig.of(values, started),
        LimitConfig.of(values),
        HttpConfig.of(values),
        ProxyProtocolConfig.of(values, addresses.https()),
        DnsConfig.of(values, current, node.datacenter()),
        UiConfig.of(values),
        QueryConfig.of(values),
        HealthThresholdsBuilder.build(values, role.server()),
        CacheConfig.of(values),
        LastKnownConfig.of(values),
        KvConfig.of(values),
        ActivityConfig.of(values),
        SessionConfig.of(values),
        AclConfig.of(values),
        SecureConfig.of(values),
        CheckConfig.of(values),
        RemovalBrakeConfig.of(values, role.server()),
        AgentlessConfig.of(values, role.server()),
        log,
        AuditConfig.of(values),
        ConnectConfig.of(values),
        ConsulClientsConfig.of(values, role, node),
        TelemetryConfig.of(values),
        LeaveConfig.of(values),
        process,
        WatchConfigBuilder.build(values),
        TlsConfig.https(values),
        RpcTlsConfig.of(values),
        new DefinitionBuilder(values).build(),
        configEntries(values));
  }

  /// The keys that this configuration uses, and that only an extension can give an effect.
  public List<String> extensionKeys() {
    List<String> keys = new ArrayList<>();
    if (connect.isRequested(role.dev())) {
      keys.add("connect");
    }
    if (!connect.defaultIntentionPolicy().isEmpty()) {
      keys.add("default_intention_policy");
    }
    if (!configEntries.isEmpty()) {
      keys.add("config_entries");
    }
    if (consulClients.enabled()) {
      keys.add("consul_clients");
    }
    return keys;
  }

  /// The entries as they are written. The service mesh knows their kinds, and validates them.
  private static List<ConfigValue.Fields> configEntries(ConfigValues values) {
    List<ConfigValue.Fields> entries = new ArrayList<>();
    String path = "config_entries.bootstrap";
    for (Object element : values.list(path)) {
      String where = path + "[" + entries.size() + "]";
      if (!(ConfigTree.of(element) instanceof ConfigValue.Fields fields)) {
        throw new ConfigException(where + " must be a configuration entry");
      }
      entries.add(fields);
    }
    return entries;
  }

  /// The signals on which the agent leaves its pools before it stops.
  ///
  /// @param restartsOnTerminate whether SIGTERM is a graceful restart; it overrides `onTerminate`
  public record LeaveConfig(
      boolean onTerminate, boolean skipOnInterrupt, boolean restartsOnTerminate) {

    static LeaveConfig of(ConfigValues values) {
      return new LeaveConfig(
          values.flag("leave_on_terminate"),
          values.flag("skip_leave_on_interrupt"),
          values.flag("graceful_restart_on_terminate"));
    }
  }

  /// Files of the agent's process.
  ///
  /// @param dataDir empty only in dev mode
  /// @param enableDebug whether diagnostics are available if access control is disabled
  public record ProcessConfig(
      Optional<Path> dataDir, Optional<Path> pidFile, boolean enableDebug, boolean autoReload) {
    /// The directory for archives that are being received.
    public Path spool() {
      return dataDir
          .map(dir -> dir.resolve("tmp"))
          .orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir", "/tmp")));
    }

    static ProcessConfig of(ConfigValues values) {
      Optional<Path> dataDir = values.optionalText("data_dir").map(Path::of);
      if (dataDir.isEmpty() && !values.dev()) {
        throw ConfigException.about("data_dir", "data_dir cannot be empty");
      }
      if (dataDir.isPresent() && Files.exists(dataDir.get()) && !Files.isDirectory(dataDir.get())) {
        throw ConfigException.about(
            "data_dir", "data_dir \"" + dataDir.get() + "\" is not a directory");
      }
      return new ProcessConfig(
          values.dev() ? Optional.empty() : dataDir,
          values.optionalText("pid_file").map(Path::of),
          values.flag("enable_debug"),
          values.flag("auto_reload_config"));
    }
  }

  /// Whether the agent is a server, and how that server joins or starts a cluster.
  ///
  /// @param dev `-dev`: a single server on the loopback address that stores nothing on disk
  /// @param bootstrapExpect how many servers bootstrap the cluster together; 0 if not set
  /// @param readReplica whether this server receives all data but has no vote
  public record RoleConfig(
      boolean dev, boolean server, boolean bootstrap, int bootstrapExpect, boolean readReplica) {
    static RoleConfig of(ConfigValues values) {
      boolean dev = values.dev();
      boolean server = values.flag("server");
      boolean bootstrap = values.flag("bootstrap");
      int expect = values.integer("bootstrap_expect");
      ConfigValidation.requireNotNegative("bootstrap_expect", expect);
      if (dev && expect > 1) {
        throw ConfigException.about(
            "bootstrap_expect", "'bootstrap_expect > 0' not allowed in dev mode");
      }
      if (bootstrap && !server) {
        throw ConfigException.onlyForServers("bootstrap = true");
      }
      if (expect > 0 && !server) {
        throw ConfigException.onlyForServers("bootstrap_expect > 0");
      }
      if (expect > 1 && bootstrap) {
        throw ConfigException.about(
            "bootstrap_expect",
            "'bootstrap_expect > 0' and 'bootstrap = true' are mutually exclusive");
      }
      // A read replica may share the voters' configuration, but never starts a cluster.
      boolean replica = server && values.flag("read_replica");
      return new RoleConfig(
          dev, server, !replica && (bootstrap || expect == 1), expect == 1 ? 0 : expect, replica);
    }

    /// Whether this server may bootstrap a cluster without waiting for other servers.
    public boolean canBootstrapAlone() {
      return server && (dev || bootstrap || bootstrapExpect == 1);
    }
  }

  /// `consul_clients`: whether this server serves the client agents of HashiCorp Consul.
  ///
  /// @param standby whether they must not use it before the switch
  public record ConsulClientsConfig(boolean enabled, boolean standby) {
    static ConsulClientsConfig of(ConfigValues values, RoleConfig role, NodeConfig node) {
      boolean enabled = values.flag("consul_clients.enabled");
      if (enabled && !role.server()) {
        throw ConfigException.onlyForServers("consul_clients.enabled = true");
      }
      if (enabled
          && values.flag("auto_encrypt.allow_tls")
          && values.has("connect.enabled")
          && !values.flag("connect.enabled")) {
        throw new ConfigException(
            "'auto_encrypt.allow_tls' with 'consul_clients.enabled' needs the service CA: remove"
                + " 'connect.enabled = false'");
      }
      // The certificate of a gateway, for *.ingress.consul, would pass as that of a server there.
      if (enabled && node.datacenter().equals("ingress")) {
        throw new ConfigException(
            "'consul_clients.enabled = true' requires another datacenter than 'ingress'");
      }
      return new ConsulClientsConfig(enabled, values.flag("consul_clients.standby"));
    }
  }

  /// Limits for sessions.
  ///
  /// @param ttlMin `session_ttl_min` as configured; zero stands for the default of 10 s
  public record SessionConfig(Duration ttlMin) {

    static SessionConfig of(ConfigValues values) {
      return new SessionConfig(values.duration("session_ttl_min"));
    }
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
    /// The default of `default_query_time`.
    public static final Duration STANDARD_TIME = Duration.ofMinutes(5);

    /// The default of `max_query_time`.
    public static final Duration STANDARD_MAX_TIME = Duration.ofMinutes(10);

    public QueryConfig {
      ConfigValidation.requirePositive("default_query_time", defaultTime);
      ConfigValidation.requirePositive("max_query_time", maxTime);
    }

    static QueryConfig of(ConfigValues values) {
      Duration defaultTime = values.duration("default_query_time");
      Duration maxTime = values.duration("max_query_time");
      boolean isLimited =
          !values.has("default_query_time")
              && maxTime.isPositive()
              && maxTime.compareTo(defaultTime) < 0;
      return new QueryConfig(
          isLimited ? maxTime : defaultTime,
          maxTime,
          values.duration("discovery_max_stale"),
          values.flag("use_streaming_backend"));
    }
  }
}
