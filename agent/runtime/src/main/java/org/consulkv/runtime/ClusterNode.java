package org.consulkv.runtime;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.AclConfig;
import org.consulkv.environment.StartRollback;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.VerifiedServers;
import org.consulkv.ports.AddressBook;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.agentless.RemoteRegistry;
import org.consulkv.registry.keycheck.NodeKeyChecks;
import org.consulkv.registry.maintenance.MaintenanceRelay;
import org.consulkv.registry.sync.NodeCatalog;
import org.consulkv.routing.acl.AclReplication;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.acl.RemoteTokens;
import org.consulkv.routing.acl.TokenRechecks;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.query.QueryFailover;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.routing.router.Router.RouterConfig;
import org.consulkv.routing.router.RpcRateLimiter;
import org.consulkv.routing.tls.AgentTls;
import org.consulkv.routing.tls.AutoEncryptClient;
import org.consulkv.routing.tls.AutoEncryptHandler;
import org.consulkv.routing.tls.NodeClaims;
import org.consulkv.runtime.diagnostics.CertificateProbe;
import org.consulkv.runtime.diagnostics.ClusterLoad;
import org.consulkv.runtime.diagnostics.DiagnosticsCollector;
import org.consulkv.runtime.diagnostics.ForeignMembers;
import org.consulkv.runtime.diagnostics.MissedTimeReports;
import org.consulkv.runtime.diagnostics.MonitoredCertificate;
import org.consulkv.runtime.diagnostics.OverloadMonitor;
import org.consulkv.runtime.diagnostics.OverloadRows;
import org.consulkv.runtime.diagnostics.ServerLinks;
import org.consulkv.runtime.diagnostics.TokenProbe;
import org.consulkv.runtime.driver.AgentDrivers;
import org.consulkv.runtime.reload.ReloadableConfig;
import org.consulkv.runtime.server.ServerNode;
import org.consulkv.runtime.server.ServerParts;
import org.consulkv.runtime.upgrade.ClusterUpgrade;
import org.consulkv.server.Server;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.telemetry.log.RequestLog;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// This agent's role in its cluster: a server, or a client agent, which stores no cluster state and
/// sends requests to servers.
///
/// Threading: started and closed by the thread that runs the agent.
///
/// @param serverNode null for a client agent
/// @param claims empty for a client agent
/// @param rpcMethods the methods for calls from other agents, which only call servers
/// @param operations runs the operations that this agent starts by itself
/// @param tokens the tokens that this agent uses for its own calls
/// @param tokenSource resolves the tokens of callers
/// @param rechecks keeps the cache of that source current; null for a server
record ClusterNode(
    @Nullable ServerNode serverNode,
    Optional<NodeClaims> claims,
    RpcClient rpc,
    VerifiedServers servers,
    RpcMethods rpcMethods,
    Router router,
    Cluster operations,
    ReloadableConfig reloadable,
    AgentTokens tokens,
    TokenSource tokenSource,
    @Nullable TokenRechecks<String> rechecks)
    implements AutoCloseable {
  /// @param fatal receives the error that stopped a server's log permanently
  /// @throws AgentException if a server's port is in use, its directory cannot be used, or the
  ///   agent's tokens cannot be read
  static ClusterNode start(
      AgentConfig config,
      AgentDependencies dependencies,
      AgentDrivers drivers,
      Metrics metrics,
      ClusterMembership cluster,
      List<Extension> extensions,
      Consumer<? super Throwable> fatal,
      StartRollback rollback) {
    ReloadableConfig reloadable = new ReloadableConfig(config);
    AgentTokens tokens = AgentTokens.of(config);

    ClusterNode node =
        config.role().server()
            ? server(
                config,
                dependencies,
                drivers,
                metrics,
                cluster,
                ServerNode.start(
                    config,
                    reloadable,
                    dependencies,
                    drivers,
                    metrics,
                    cluster,
                    parts -> prepareServer(extensions, parts),
                    fatal,
                    rollback),
                reloadable,
                tokens)
            : client(config, dependencies, drivers, metrics, cluster, reloadable, tokens, rollback);
    rollback.add(node.router::close);
    return node;
  }

  private static Consumer<Server> prepareServer(List<Extension> extensions, ServerParts parts) {
    return extensions.stream()
        .map(it -> it.prepareServer(parts))
        .reduce(_ -> {}, Consumer::andThen);
  }

  private static ClusterNode server(
      AgentConfig config,
      AgentDependencies dependencies,
      AgentDrivers drivers,
      Metrics metrics,
      ClusterMembership cluster,
      ServerNode node,
      ReloadableConfig reloadable,
      AgentTokens tokens) {
    Server server = node.server();
    Leadership leadership = new ServerLeadership(server, node.servers());
    Router router =
        router(
            config,
            dependencies,
            cluster,
            node.servers(),
            node.rpc(),
            leadership,
            RpcRateLimiter.NONE,
            metrics);

    var claims = new NodeClaims(server, node.servers(), cluster);
    Cluster operations =
        operations(
            requestLog(reloadable, dependencies, metrics),
            drivers.workers(),
            router,
            Optional.of(server),
            node.rpcMethods(),
            (name, peer, audit) -> claims.requireClientAgent(peer, name, audit));
    server.tokens().connect(RemoteTokens.forDegradedServer(operations));
    configureRemovals(server, config);
    new AutoEncryptHandler(
            server, claims, reloadable.agentTls(), config.node(), dependencies.clock())
        .addTo(node.rpcMethods());

    AclReplication.start(server, operations, tokens, dependencies.timers());
    server.failOverTo(QueryFailover.through(operations, cluster::datacenters));
    return new ClusterNode(
        node,
        Optional.of(claims),
        node.rpc(),
        node.servers(),
        node.rpcMethods(),
        router,
        operations,
        reloadable,
        tokens,
        server.tokens(),
        null);
  }

  private static void configureRemovals(Server server, AgentConfig config) {
    server.configureRemovalBrake(config.removalBrake());
    server.configureAgentlessRemoval(config.agentless().deregisterCriticalAfter());
  }

  private static ClusterNode client(
      AgentConfig config,
      AgentDependencies dependencies,
      AgentDrivers drivers,
      Metrics metrics,
      ClusterMembership cluster,
      ReloadableConfig reloadable,
      AgentTokens tokens,
      StartRollback rollback) {
    RpcClient rpc = drivers.network().client(config.addresses().source(), reloadable::tls);
    rollback.add(rpc::close);
    cluster.guard(rpc);
    if (config.rpcTls().autoEncrypt().tls()) {
      rpc =
          new AutoEncryptClient(config, dependencies, reloadable.agentTls(), cluster, tokens)
              .start(rpc);
      rollback.add(rpc::close);
    }
    VerifiedServers servers = VerifiedServers.start(cluster, dependencies, rpc);
    rollback.add(servers::close);
    RpcRateLimiter rateLimiter =
        RpcRateLimiter.of(reloadable::limits, dependencies.clock(), metrics);
    Router router =
        router(config, dependencies, cluster, servers, rpc, Leadership.NONE, rateLimiter, metrics);
    cluster.onNewLeader(name -> router.leaderReported(server -> server.name().equals(name)));
    Cluster operations =
        operations(
            requestLog(reloadable, dependencies, metrics),
            drivers.workers(),
            router,
            Optional.empty(),
            new RpcMethods(),
            (_, _, _) -> {});
    var remoteTokens = new RemoteTokens(operations, config.acl());
    TokenRechecks<String> rechecks = remoteTokens.keepCurrent(router);
    rollback.add(rechecks::close);
    return new ClusterNode(
        null,
        Optional.empty(),
        rpc,
        servers,
        new RpcMethods(),
        router,
        operations,
        reloadable,
        tokens,
        remoteTokens,
        rechecks);
  }

  private static RequestLog requestLog(
      ReloadableConfig reloadable, AgentDependencies dependencies, Metrics metrics) {
    Metrics.Counter slow = metrics.counter(CounterMetric.API_SLOW_REQUESTS);
    return new RequestLog(
        reloadable::slowRequestThreshold, () -> slow.add(1), dependencies.timers());
  }

  private static Cluster operations(
      RequestLog requestLog,
      CallWorkers workers,
      Router router,
      Optional<Server> server,
      RpcMethods methods,
      RemoteOperation.PeerCheck<String> claims) {
    var operations = new Cluster(router, server, methods, workers, requestLog);
    operations.add(NodeCatalog.OPERATIONS);
    operations.add(List.of(NodeCatalog.restartOperation(claims)));
    operations.add(NodeKeyChecks.operations(claims));
    operations.add(RemoteRegistry.operations());
    operations.add(List.of(RemoteTokens.OPERATION, MaintenanceRelay.operation(claims)));
    operations.add(AclReplication.OPERATIONS);
    operations.add(QueryFailover.OPERATIONS);
    operations.add(ClusterUpgrade.OPERATIONS);
    operations.add(List.of(OverloadRows.OPERATION, MissedTimeReports.operation(claims)));
    return operations;
  }

  private static Router router(
      AgentConfig config,
      AgentDependencies dependencies,
      ClusterMembership cluster,
      ServerDirectory servers,
      RpcClient rpc,
      Leadership leadership,
      RpcRateLimiter rateLimiter,
      Metrics metrics) {
    return new Router(
        rpc,
        servers,
        leadership,
        RouterConfig.of(config.node().datacenter(), config.raft().rpcHoldTimeout(), cluster::size),
        dependencies.clock(),
        dependencies.timers(),
        dependencies.randomSource(),
        rateLimiter,
        metrics.counter(CounterMetric.RPC_CROSS_DC));
  }

  /// Reads the files that a new configuration names.
  ///
  /// @return applies the configuration
  /// @throws AgentException if a file is invalid
  Runnable prepare(AgentConfig newer) {
    Runnable apply = reloadable.prepare(newer);
    return () -> {
      apply.run();
      tokens.reload(newer.acl().tokens());
      server().ifPresent(it -> configureRemovals(it, newer));
    };
  }

  /// As [ServerNode#opened]; complete for a client agent.
  CompletableFuture<?> opened() {
    return serverNode == null ? CompletableFuture.completedFuture(null) : serverNode.opened();
  }

  /// The server; empty for a client agent.
  Optional<Server> server() {
    return serverNode == null ? Optional.empty() : Optional.of(serverNode.server());
  }

  AgentTls tls() {
    return reloadable.agentTls();
  }

  /// Creates a resolver without cached answers; empty without access control.
  private Optional<TokenSource> newTokenSource(AclConfig acl) {
    return Optional.of(serverNode == null ? new RemoteTokens(operations, acl) : tokenSource)
        .filter(_ -> acl.enabled());
  }

  /// Assembles the probes of this agent. A server also offers them to other agents.
  DiagnosticsCollector startDiagnostics(
      Supplier<AgentConfig> config,
      ClusterMembership cluster,
      Supplier<List<MonitoredCertificate>> certificates,
      List<Extension> extensions,
      IntSupplier refusedRegistrations,
      OverloadMonitor overloads,
      Clock clock) {
    var diagnostics =
        new DiagnosticsCollector(
            config,
            server(),
            () ->
                extensions.stream()
                    .flatMap(it -> it.foreignMembers().stream())
                    .findFirst()
                    .orElse(ForeignMembers.NONE),
            new ServerLinks(cluster, servers, rpc, clock),
            new TokenProbe(tokens, () -> newTokenSource(config.get().acl())),
            new CertificateProbe(tls()::certificateExpiry, certificates),
            refusedRegistrations,
            overloads);
    diagnostics.addTo(rpcMethods.behind(RequestGate.opened())); // also while the server starts
    return diagnostics;
  }

  /// Assembles the report of the servers' callers. A server also offers its own to other agents.
  ClusterLoad startLoad(ClusterMembership cluster, Clock clock) {
    var load =
        new ClusterLoad(
            cluster.self().name(), server(), new ServerLinks(cluster, servers, rpc, clock));
    load.addTo(rpcMethods);
    return load;
  }

  /// Transfers leadership and completes open requests. Completes when this agent may stop, and
  /// never fails.
  CompletableFuture<Void> prepareStop() {
    return serverNode == null ? CompletableFuture.completedFuture(null) : serverNode.prepareStop();
  }

  /// Leaves the Raft group, if this agent is a server. Never fails.
  CompletableFuture<Void> leave(Timers timers) {
    return serverNode == null ? CompletableFuture.completedFuture(null) : serverNode.leave(timers);
  }

  @Override
  public void close() {
    if (rechecks != null) {
      rechecks.close();
    }
    router.close();
    if (serverNode != null) {
      serverNode.close();
    } else {
      servers.close();
      rpc.close();
    }
  }

  /// The leader according to this server's log, with its current address.
  static final class ServerLeadership implements Leadership {
    private final Server server;
    private final AddressBook addresses;

    ServerLeadership(Server server, AddressBook addresses) {
      this.server = server;
      this.addresses = addresses;
    }

    @Override
    public boolean leads() {
      return server.leads();
    }

    @Override
    public Optional<InetSocketAddress> leader() {
      String self = server.config().nodeId();
      return server.leader().filter(id -> !id.equals(self)).flatMap(addresses::addressOf);
    }

    @Override
    public boolean isStarting() {
      return server.replica().isUnconfirmed();
    }

    @Override
    public void onLeaderReady(Runnable listener) {
      server.onLeaderReady(listener);
    }
  }
}
