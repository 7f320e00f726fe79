package org.consulkv.runtime.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.api.KvConfig;
import org.consulkv.config.cluster.RaftConfig.SnapshotSchedule;
import org.consulkv.config.security.AclConfig;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.StartRollback;
import org.consulkv.environment.directory.LostStateCheck;
import org.consulkv.environment.directory.ServerMetadataFile;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.VerifiedServers;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.RpcServer;
import org.consulkv.runtime.bootstrap.BootstrapVote;
import org.consulkv.runtime.bootstrap.ClusterBootstrap;
import org.consulkv.runtime.bootstrap.ClusterRpc;
import org.consulkv.runtime.bootstrap.ServerBootstrapState;
import org.consulkv.runtime.driver.AgentDrivers;
import org.consulkv.runtime.reload.ReloadableConfig;
import org.consulkv.runtime.self.NodeRegistration;
import org.consulkv.runtime.snapshot.SafetySnapshotFiles;
import org.consulkv.runtime.snapshot.ScheduledSnapshots;
import org.consulkv.runtime.snapshot.UploadFile;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.condition.ForwarderMonitor;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.cluster.operator.UploadedSnapshot;
import org.consulkv.server.engine.gateway.RequestLimit;
import org.consulkv.server.engine.peer.Backups;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.settings.ServerLimits;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.server.InstrumentedLog;
import org.consulkv.telemetry.server.InstrumentedStateMachine;
import org.consulkv.telemetry.server.LeaderContactMetrics;
import org.consulkv.telemetry.server.RpcMetrics;
import org.consulkv.telemetry.server.ServerMetrics;
import org.jspecify.annotations.Nullable;

/// The store, the log and the server of this agent, started and stopped together.
///
/// Threading: started and closed by the thread that runs the agent.
///
/// @param rpcMethods the methods for calls from other agents
/// @param rpc for calls to other agents
/// @param port null unless the log is in memory; a log on disk listens itself
public record ServerNode(
    RpcMethods rpcMethods,
    RpcClient rpc,
    VerifiedServers servers,
    @Nullable RpcServer port,
    ServerLog log,
    Server server,
    ClusterRpc clusterRpc,
    CompletableFuture<LogTasks> logTasks,
    Optional<ScheduledSnapshots> snapshots,
    Optional<SafetySnapshotFiles> safetySnapshots,
    LeaderContactMetrics leaderContact,
    PeriodicTask majorityLog,
    GracefulShutdown shutdown)
    implements AutoCloseable {
  /// The tasks that start when the log is open.
  record LogTasks(Optional<ClusterBootstrap> bootstrap, Optional<ServerMetadataFile> metadata) {}

  /// Returns before the log is [#opened].
  ///
  /// @param extensions as `Extension.prepareServer`, for all of them
  /// @param fatal receives the error that stopped the log permanently
  /// @throws AgentException if the port is in use or the data directory cannot be used
  public static ServerNode start(
      AgentConfig config,
      ReloadableConfig reloadable,
      AgentDependencies dependencies,
      AgentDrivers drivers,
      Metrics metrics,
      ClusterMembership cluster,
      Function<ServerParts, Consumer<Server>> extensions,
      Consumer<? super Throwable> fatal,
      StartRollback rollback) {
    String bind = config.addresses().bind();
    int number = config.ports().server();
    dependencies
        .identity()
        .directory()
        .ifPresent(data -> {
          LostStateCheck.requireUsable(data);
          ServerMetadataFile.requireRecent(
              data, config.raft().rejoinAgeMax(), dependencies.clock().now());
          UploadedSnapshot.deleteLeftovers(config.process().spool());
        });
    drivers.network().requireFree(bind, number);
    ProcessResources.Pools pools = dependencies.resources().pools();
    Store store = new Store(HeapShare.CHANGE_LOG.bytes(), pools.of("state-settle", 1));
    store.applyLargeCommandsOn(pools.of("state-large", 1));
    config.process().dataDir().ifPresent(data -> store.spoolUploadsIn(spool(data, dependencies)));
    RpcMetrics meters = new RpcMetrics(metrics);
    RpcMethods rpcMethods = new RpcMethods(meters);

    if (config.audit().enabled()) {
      rpcMethods.audit().enable();
    }
    RpcClient rpc =
        drivers
            .network()
            .serverClient(config.addresses().source(), reloadable::tls, dependencies.reachable());
    rollback.add(rpc::close);
    VerifiedServers servers = VerifiedServers.start(cluster, dependencies, rpc, rpcMethods);
    rollback.add(servers::close);
    Consumer<Server> extend =
        extensions.apply(new ServerParts(config, dependencies, cluster, servers, rpc, rpcMethods));

    RpcServer port = config.role().dev() ? listen(config, reloadable, rpcMethods) : null;
    if (port != null) {
      rollback.add(port::close);
    }
    var instrumentedStore = new InstrumentedStateMachine<>(store, metrics);
    ServerLog log =
        ServerLog.open(
            config,
            reloadable,
            dependencies,
            drivers.log().get(),
            instrumentedStore,
            fatal,
            servers,
            rpcMethods,
            rpc,
            meters);
    rollback.add(log::close);
    log.file().watchOrigin(cluster::setCluster);
    ClusterRpc clusterRpc = new ClusterRpc(rpc, servers, log.file());
    LanMembers pool =
        new LanMembers(cluster, servers, config, reloadable::nodeMeta, dependencies.timers());
    var limit =
        new RequestLimiter(() -> reloadable.limits().requests(), dependencies.clock(), metrics);
    Server server = server(config, dependencies, metrics, pool, store, log, clusterRpc, limit);
    rollback.add(server::close);
    Executor conditionLog = pools.of("condition-log", 1);
    ConditionLog.start(server.conditions(), conditionLog);
    if (config.role().dev() && config.addresses().isLocalOnly()) {
      server.capability(SnapshotOperations.class).restoreDespiteDefaultPolicy();
    }
    extend.accept(server);
    metrics.counter(CounterMetric.RAFT_STATE_FOLLOWER).add(1);
    log.log()
        .onLeadership(leads -> {
          metrics
              .counter(leads ? CounterMetric.RAFT_STATE_LEADER : CounterMetric.RAFT_STATE_FOLLOWER)
              .add(1);
          if (leads) {
            cluster.announceLeader();
          }
        });
    RequestGate gate = new RequestGate("this server has not caught up with its cluster yet");
    CompletableFuture<LogTasks> logTasks =
        log.opened()
            .thenApply(_ -> {
              CatchUpGate.start(
                  server,
                  gate,
                  dependencies.timers(),
                  RatisLogConfig.maxElectionTimeout(config.raft().multiplier()));
              return new LogTasks(
                  joinCluster(
                      config, dependencies, log, store, server, servers, clusterRpc, rpcMethods),
                  dependencies
                      .identity()
                      .directory()
                      .map(data ->
                          ServerMetadataFile.start(
                              data,
                              dependencies.clock(),
                              dependencies.timers(),
                              dependencies.resources().blocking())));
            });
    var node =
        new ServerNode(
            rpcMethods.behind(gate).openTo(CallerRole.AGENT),
            rpc,
            servers,
            port,
            log,
            server,
            clusterRpc,
            logTasks,
            snapshots(config, dependencies, metrics, server),
            config.process().dataDir().map(data -> safetySnapshots(data, dependencies, server)),
            LeaderContactMetrics.start(server, metrics, dependencies.timers()),
            MajorityLog.start(server, servers, dependencies.timers(), conditionLog),
            new GracefulShutdown(server, gate, dependencies.timers()));
    rollback.add(node::stopTasks);
    return node;
  }

  /// Answers the calls of other servers, and bootstraps a cluster if there is none. Both need the
  /// status of the open log.
  private static Optional<ClusterBootstrap> joinCluster(
      AgentConfig config,
      AgentDependencies dependencies,
      ServerLog log,
      Store store,
      Server server,
      VerifiedServers servers,
      ClusterRpc clusterRpc,
      RpcMethods rpcMethods) {
    BootstrapVote vote = new BootstrapVote(dependencies.clock());
    ClusterRpc.addMethods(
        rpcMethods,
        () -> {
          LogStatus status = log.rawStatus();
          long recordedTerm = ActivityStatus.of(store.snapshot(), WatchSet.NONE).servers().term();
          return ServerReport.of(
              status,
              log.file().cluster(),
              vote.candidate(),
              config.role().bootstrapExpect(),
              server.capacity().measure(),
              log.log().timeWithoutLeader(recordedTerm, status.lastLogTerm()),
              dependencies.resources().expiry().lastMissed(ForwarderMonitor.REPORTED_AGE));
        },
        vote,
        log.file(),
        server.replicas()::sample,
        id -> server.capability(RaftOperations.class).removePeer(id),
        dependencies.resources().blocking());
    ClusterRpc.addBackupsMethod(
        rpcMethods,
        () -> server.capability(Backups.class).local(dependencies.resources().blocking()));
    return log.bootstrap()
        .map(durable -> {
          ServerBootstrapState bootstrapState =
              new ServerBootstrapState(
                  log.file(), durable, dependencies.identity().nodeId(), advertised(config));
          return ClusterBootstrap.start(
              dependencies.identity().nodeId(),
              config.role().bootstrapExpect(),
              servers,
              clusterRpc,
              vote,
              bootstrapState,
              dependencies.timers(),
              dependencies.randomSource());
        });
  }

  private static Server server(
      AgentConfig config,
      AgentDependencies dependencies,
      Metrics metrics,
      LanMembers pool,
      Store store,
      ServerLog log,
      ClusterRpc clusterRpc,
      RequestLimit limit) {
    ServerConfig server = serverConfig(config, dependencies.identity().nodeId());

    return Server.start(
        new InstrumentedLog<>(log.log(), metrics),
        store,
        dependencies.clock(),
        dependencies.timers(),
        dependencies.randomSource(),
        dependencies.resources(),
        server,
        new ClusterContext(
            pool,
            log.log().membership(),
            clusterRpc,
            log.file()::cluster,
            config.raft().autopilot(),
            RatisLogConfig.heartbeatInterval(config.raft().multiplier()),
            new ServerMetrics(metrics),
            config.node().isInPrimaryDatacenter() ? "" : config.node().primaryDatacenter(),
            limit));
  }

  /// Without a data directory, snapshots are only saved if a directory for them is configured.
  private static Optional<ScheduledSnapshots> snapshots(
      AgentConfig config, AgentDependencies dependencies, Metrics metrics, Server server) {
    SnapshotSchedule schedule = config.raft().schedule();
    Optional<ScheduledSnapshots> snapshots =
        schedule
            .directory()
            .or(() -> config.process().dataDir().map(data -> data.resolve("snapshots")))
            .map(directory ->
                ScheduledSnapshots.start(
                    schedule,
                    directory,
                    out -> server.capability(SnapshotOperations.class).save().writeTo(out),
                    server::leads,
                    dependencies.clock(),
                    dependencies.timers(),
                    server.capability(SnapshotOperations.class).threads()));
    snapshots.ifPresent(started -> {
      server.capability(Backups.class).add(started::paths);
      server
          .capability(SnapshotOperations.class)
          .reportSchedule(() -> started.status(config.node().name()));
      if (!schedule.interval().isZero()) {
        metrics.gauge(GaugeMetric.SNAPSHOT_AGENT_FAILING, () -> started.isFailing() ? 1 : 0);
      }
    });
    return snapshots;
  }

  private static UploadFile spool(Path dataDirectory, AgentDependencies dependencies) {
    return new UploadFile(
        dataDirectory.resolve("restore.tmp"),
        HeapShare.REPLACED_ROWS.bytes(),
        dependencies.timers(),
        dependencies.resources().blocking());
  }

  private static SafetySnapshotFiles safetySnapshots(
      Path dataDirectory, AgentDependencies dependencies, Server server) {
    SnapshotOperations snapshots = server.capability(SnapshotOperations.class);
    var files =
        new SafetySnapshotFiles(
            dataDirectory.resolve("safety-snapshots"),
            out -> snapshots.save().writeTo(out),
            server.store()::bytes,
            dependencies.clock(),
            dependencies.timers(),
            dependencies.resources().blocking());
    server.capability(SafetySnapshots.class).keepIn(files);
    server.capability(Backups.class).add(files::paths);
    return files;
  }

  /// A server without a log on disk must listen for calls of other agents, too.
  private static RpcServer listen(
      AgentConfig config, ReloadableConfig reloadable, RpcMethods rpcMethods) {
    InetSocketAddress address =
        new InetSocketAddress(config.addresses().bind(), config.ports().server());
    try {
      return RpcServer.start(address, rpcMethods, reloadable::tls, reloadable.rpcLimits());
    } catch (IOException e) {
      throw new AgentException(
          "Failed to start Consul server: Failed to start RPC layer: " + e.getMessage(), e);
    }
  }

  /// This server's advertised address, as `host:port`.
  static String advertised(AgentConfig config) {
    return AddressFormat.hostPort(config.addresses().advertise(), config.ports().server());
  }

  private static ServerConfig serverConfig(AgentConfig config, String nodeId) {
    ServerConfig defaults =
        ServerConfig.of(
            config.node().name(),
            nodeId,
            config.node().datacenter(),
            config.addresses().advertise());
    return new ServerConfig(
        config.node().name(),
        nodeId,
        config.node().datacenter(),
        config.addresses().advertise(),
        config.ports().server(),
        NodeRegistration.taggedAddresses(config),
        NodeRegistration.nodeMeta(config),
        NodeRegistration.serverMeta(config),
        config.sessions().ttlMin(),
        defaults.tombstoneTtl(),
        defaults.tombstoneGranularity(),
        config.raft().rpcHoldTimeout(),
        serverLimits(config),
        acl(config),
        config.thresholds());
  }

  private static ServerLimits serverLimits(AgentConfig config) {
    KvConfig kv = config.kv();
    var retention =
        new HistoryRetention(kv.historyMaxAge(), kv.historyMaxVersions(), kv.historyMaxBytes());
    return ServerLimits.DEFAULT
        .withActivity(config.activity())
        .withKv(
            kv.txnMaxOps(),
            kv.historyEnabled().map(enabled -> enabled ? retention : HistoryRetention.OFF));
  }

  private static AclSettings acl(AgentConfig config) {
    AclConfig acl = config.acl();
    String primary = config.node().primaryDatacenter();
    return new AclSettings(
        acl.enabled(),
        acl.defaultPolicy().equals("allow"),
        config.node().datacenter(),
        acl.tokens().initialManagement(),
        acl.keyListPolicy(),
        acl.enabled() && !primary.equals(config.node().datacenter())
            ? Optional.of(
                new AclSettings.Secondary(
                    primary, acl.tokenReplication(), acl.tokenTtl(), acl.downPolicy()))
            : Optional.empty());
  }

  /// As [ServerLog#opened], and the server answers the calls of other servers.
  public CompletableFuture<?> opened() {
    return logTasks.copy();
  }

  /// Transfers leadership and completes open requests. Completes when this server may stop, and
  /// never fails.
  public CompletableFuture<Void> prepareStop() {
    var _ = logTasks.thenAccept(tasks -> tasks.bootstrap().ifPresent(ClusterBootstrap::close));
    return shutdown.start();
  }

  /// Prepares the stop and leaves the Raft group; never fails.
  public CompletableFuture<Void> leave(Timers timers) {
    return prepareStop()
        .thenCompose(_ -> new RaftPeerRemoval(server, clusterRpc, servers, timers).leave());
  }

  private void stopTasks() {

    leaderContact.close();
    majorityLog.close();
    snapshots.ifPresent(ScheduledSnapshots::close);
    safetySnapshots.ifPresent(SafetySnapshotFiles::close);
    // RunningAgent.awaitStart reports a failure.
    var _ =
        logTasks
            .thenAccept(tasks -> {
              tasks.metadata().ifPresent(ServerMetadataFile::close);
              tasks.bootstrap().ifPresent(ClusterBootstrap::close);
            })
            .exceptionally(_ -> null)
            .join();
  }

  @Override
  public void close() {
    stopTasks();
    servers.close();
    rpc.close();
    server.close();
    log.close();
    if (port != null) {
      port.close();
    }
  }
}
