package org.consulkv.runtime;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import org.consulkv.cache.saved.ViewPersistence;
import org.consulkv.cache.view.Views;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.StartRollback;
import org.consulkv.environment.Version;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.environment.process.FileDescriptorLimit;
import org.consulkv.environment.process.InstrumentedTimers;
import org.consulkv.environment.process.UncaughtFailures;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.membership.AddressFinder;
import org.consulkv.membership.Member;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.membership.event.UserEvents;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.KeyringOperations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.local.LocalService;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.registry.maintenance.MaintenanceRelay;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.keyring.DatacenterKeyrings;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.tls.AgentTls;
import org.consulkv.routing.tls.NodeClaims;
import org.consulkv.runtime.diagnostics.ClusterLoad;
import org.consulkv.runtime.diagnostics.Diagnostics;
import org.consulkv.runtime.diagnostics.DiagnosticsCollector;
import org.consulkv.runtime.diagnostics.MissedTimeReports;
import org.consulkv.runtime.diagnostics.MonitoredCertificate;
import org.consulkv.runtime.diagnostics.OverloadMonitor;
import org.consulkv.runtime.diagnostics.OverloadRows;
import org.consulkv.runtime.diagnostics.WatchProbe;
import org.consulkv.runtime.driver.AgentDrivers;
import org.consulkv.runtime.self.AgentSelf;
import org.consulkv.runtime.self.AgentSelfBuilder;
import org.consulkv.runtime.self.GracefulRestart;
import org.consulkv.runtime.server.ServerHealthGauges;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.telemetry.log.LogStream;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.telemetry.metrics.CertificateExpiry;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.HostGauges;
import org.consulkv.telemetry.metrics.ProcessGauges;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running agent with all its components, either a server or a client agent.
///
/// Threading: thread-safe; the configuration is volatile and replaced as a whole.
public final class RunningAgent implements Agent {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Logger SERVER_LOG = LoggerFactory.getLogger("agent.server");

  private final AgentDependencies dependencies;
  private final List<Extension> extensions;
  private final ClusterNode node;
  private final LocalServices local;
  private final List<Runnable> leavePlan;
  private final AgentMetrics metrics;
  private final ClusterMembership cluster;
  private final UserEvents events;
  private final DatacenterKeyrings keyrings;
  private final DiagnosticsCollector diagnostics;
  private final ClusterLoad load;
  private final PeriodicTask overloadSampling;

  private final Views views;
  private final ViewPersistence viewPersistence;
  private final CompletableFuture<Integer> ended;
  private final ConfigReload configReload;
  private final LeaveSequence leaveSequence;
  private final GracefulRestart restart;
  private volatile LoadedConfig loaded;

  private RunningAgent(
      LoadedConfig loaded,
      AgentDependencies dependencies,
      List<Extension> extensions,
      AgentMetrics metrics,
      ClusterMembership cluster,
      ClusterNode node,
      LocalServices local,
      CompletableFuture<Integer> ended,
      List<Runnable> leavePlan) {
    this.leavePlan = leavePlan;
    AgentConfig config = loaded.config();
    this.loaded = loaded;
    this.dependencies = dependencies;
    this.extensions = List.copyOf(extensions);
    this.node = node;
    this.local = local;
    this.ended = ended;
    this.cluster = cluster;
    this.metrics = metrics;
    events =
        new UserEvents(
            config.node().name(),
            () -> LocalService.tagsByName(local.state().services()),
            dependencies.randomSource(),
            cluster::fire,
            dependencies.resources().pools().of("events", 1));
    cluster.onEvent(events::receive);

    var maintenance =
        new MaintenanceRelay(
            cluster,
            local.registrations(),
            node.operations(),
            node.tokens()::agent,
            dependencies.timers(),
            dependencies.randomSource(),
            dependencies.resources().blocking());
    maintenance.start(cluster, node.server());
    leaveSequence = new LeaveSequence(node, cluster, dependencies.timers());
    restart =
        new GracefulRestart(
            config,
            node.operations(),
            node.tokens()::agent,
            cluster,
            dependencies.clock(),
            dependencies.timers());
    keyrings = new DatacenterKeyrings(cluster, node.router(), config.node().datacenter());
    node.server().ifPresent(server -> keyrings.addTo(node.rpcMethods(), server));

    Optional<OverloadRows> rows = node.server().map(it -> new OverloadRows(it, node.operations()));
    var overloads =
        new OverloadMonitor(
            admission(),
            () -> rows.map(OverloadRows::callers).orElse(List.of()),
            episode -> rows.ifPresent(it -> it.add(episode)),
            metrics,
            dependencies.clock());
    var missedTime =
        new MissedTimeReports(
            config.node().name(),
            admission(),
            dependencies.resources().expiry(),
            node.operations(),
            node.tokens()::agent);
    overloadSampling =
        PeriodicTask.every(
                "overload_monitor",
                dependencies.timers(),
                OverloadMonitor.INTERVAL,
                () -> {
                  if (!config.role().server()) {
                    missedTime.send();
                  }
                  overloads.sample();
                })
            .on(dependencies.resources().blocking());
    diagnostics =
        node.startDiagnostics(
            this::config,
            cluster,
            this::certificates,
            this.extensions,
            local.state()::refusedCount,
            overloads,
            dependencies.clock());
    load = node.startLoad(cluster, dependencies.clock());
    views =
        Views.start(config, dependencies, node.operations(), cluster::size, local.state(), metrics);
    viewPersistence = new ViewPersistence(config, dependencies, views);
    configReload =
        new ConfigReload(loaded.sources(), dependencies.reloaded(), local, cluster::hasKey);
    configReload.add(node::prepare);
    configReload.add(newer -> () -> dependencies.log().setLevel(newer.log().level()));
    configReload.add(newer -> () -> metrics.reload(newer.telemetry()));
  }

  /// Starts the agent of this process, which also handles the uncaught exceptions of all threads.
  ///
  /// A server is still loading its files on return: open the listeners, then call [#awaitStart].
  ///
  /// @throws AgentException if it cannot start; everything that was started is stopped then
  public static RunningAgent start(
      LoadedConfig loaded, AgentDependencies dependencies, List<Extension> extensions) {
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    Thread.setDefaultUncaughtExceptionHandler(new UncaughtFailures(() -> ended.complete(1)));
    return assemble(loaded, dependencies, extensions, AgentDrivers.SYSTEM, ended);
  }

  /// Like [#start], in the process of another application: changes no global state.
  ///
  /// @param drivers [AgentDrivers#SYSTEM], unless many agents share their threads
  public static RunningAgent startEmbedded(
      LoadedConfig loaded,
      AgentDependencies dependencies,
      List<Extension> extensions,
      AgentDrivers drivers) {
    return assemble(loaded, dependencies, extensions, drivers, new CompletableFuture<>());
  }

  private static RunningAgent assemble(
      LoadedConfig loaded,
      AgentDependencies given,
      List<Extension> extensions,
      AgentDrivers drivers,
      CompletableFuture<Integer> ended) {
    AgentConfig config = loaded.config();
    for (String key : config.extensionKeys()) {
      if (extensions.stream().noneMatch(it -> it.keys().contains(key))) {
        throw new AgentException(key + " needs an extension that this agent does not have");
      }
    }
    FileDescriptorLimit.requireEnoughFor(config.limits().httpMaxConnsPerClient());
    AgentMetrics metrics =
        new AgentMetrics(config.telemetry(), config.node().name(), given.clock(), given.timers());
    AgentDependencies dependencies =
        given.withTimers(new InstrumentedTimers(given.timers(), given.clock(), metrics));
    try (var rollback = new StartRollback()) {
      rollback.add(metrics::close);
      MemoryPlan memory = dependencies.resources().memory();
      Runnable removeAgent = memory.addAgent(config.role().server());
      rollback.add(removeAgent);
      ClusterMembership cluster =
          ClusterMembership.start(config, dependencies, drivers.network(), metrics);
      rollback.add(() -> SERVER_LOG.info("shutting down server"));
      rollback.add(cluster::close);
      Optional<AddressFinder> finder =
          extensions.stream().flatMap(it -> it.addressFinder(given.clock()).stream()).findFirst();
      Runnable join =
          () ->
              cluster.joinConfigured(
                  config, finder, dependencies.timers(), () -> ended.complete(1));
      if (!config.role().server()) {
        join.run(); // auto_encrypt needs a server during the start
      }
      Consumer<Throwable> fatal =
          failure -> {
            serverFailed(failure);
            ended.complete(1);
          };
      ClusterNode node =
          ClusterNode.start(
              config, dependencies, drivers, metrics, cluster, extensions, fatal, rollback);
      if (config.role().server()) {
        join.run(); // only now does it know its cluster
      }
      Runnable removeState =
          node.server().map(server -> memory.addState(server.capacity()::used)).orElse(() -> {});
      rollback.add(removeState);
      cluster.await();
      LocalServices local =
          LocalServices.start(
              config, dependencies, drivers.probers(), metrics, cluster, node, rollback);
      rollback.add(local::close);
      var agent =
          new RunningAgent(
              loaded,
              dependencies,
              extensions,
              metrics,
              cluster,
              node,
              local,
              ended,
              List.of(removeState, removeAgent));

      rollback.add(agent.views::close);
      rollback.add(agent.viewPersistence::close);
      extensions.forEach(extension -> rollback.add(extension::close));
      for (Extension extension : extensions) {
        extension.start(
            agent, dependencies.clock(), dependencies.timers(), dependencies.randomSource());
      }
      agent.registerGauges();
      rollback.add(agent.overloadSampling::close);
      agent.overloadSampling.startAfter(OverloadMonitor.INTERVAL);
      if (local.resumption().followsGracefulRestart()) {
        agent.restart.returned();
      }
      var _ = cluster.nameLost().thenRun(agent::nameLost);
      rollback.commit();
      return agent;
    }
  }

  /// Waits until a server has loaded its files, and then notifies the extensions. Call it once.
  ///
  /// @throws AgentException if they cannot be used; the agent must be closed then
  public void awaitStart() {
    local.resumption().agentServes();
    try {
      node.opened().join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
    extensions.forEach(Extension::loaded);
  }

  /// A server that is in contact with its cluster keeps running: the other member took its name
  /// while it was stopped.
  private void nameLost() {
    if (node.server()
        .filter(server -> server.leader().isPresent() && server.status().peers().size() > 1)
        .isPresent()) {
      SERVER_LOG.error(
          "another member has this server's name; continuing as a member of the Raft group");
    } else {
      ended.complete(1);
    }
  }

  private static void serverFailed(Throwable failure) {
    if (failure instanceof AgentException expected) {
      LOG.atError()
          .addKeyValue("error", expected.getMessage())
          .log("the server cannot continue and the agent stops");
    } else {
      LOG.error("the server has failed and the agent must stop", failure);
    }
  }

  private List<MonitoredCertificate> certificates() {
    return extensions.stream().flatMap(it -> it.certificates().stream()).toList();
  }

  private void registerGauges() {

    ProcessGauges.register(metrics);
    if (config().telemetry().hostMetrics()) {
      Path disk = config().process().dataDir().orElse(Path.of("/"));
      new HostGauges(metrics, Path.of("/proc"), disk, WorkerThreads.of("host-gauges", 1)).start();
    }
    metrics.gauge(GaugeMetric.VERSION, () -> 1, Version.NUMBER, "");

    var expiry =
        new CertificateExpiry(metrics, config().telemetry().certificates(), dependencies.clock());
    boolean issued = config().rpcTls().autoEncrypt().tls();
    expiry.monitor(GaugeMetric.AGENT_TLS_CERT_EXPIRY, node.tls()::certificateExpiry, issued);
    certificates().forEach(it -> expiry.monitor(it.gauge(), it.expiry(), it.renewed()));
    node.server()
        .ifPresent(server ->
            ServerHealthGauges.register(metrics, server, cluster, config(), dependencies.clock()));
  }

  @Override
  public AgentConfig config() {
    return loaded.config();
  }

  @Override
  public String nodeId() {
    return dependencies.identity().nodeId();
  }

  @Override
  public Clock clock() {
    return dependencies.clock();
  }

  @Override
  public RandomSource randomSource() {
    return dependencies.randomSource();
  }

  @Override
  public ProcessResources resources() {
    return dependencies.resources();
  }

  @Override
  public Optional<Server> server() {
    return node.server();
  }

  @Override
  public Views views() {
    return views;
  }

  @Override
  public Router router() {
    return node.router();
  }

  @Override
  public Cluster cluster() {
    return node.operations();
  }

  @Override
  public CompletableFuture<List<DatacenterCoordinates>> datacenters() {
    return cluster.datacenters();
  }

  @Override
  public KeyringOperations keyrings() {
    return keyrings;
  }

  @Override
  public CompletableFuture<ClusterLoad.Report> callers(String token) {
    return load.report(token);
  }

  @Override
  public Diagnostics diagnostics() {
    return diagnostics;
  }

  @Override
  public Optional<NodeClaims> claims() {
    return node.claims();
  }

  @Override
  public void declare(List<RemoteOperation<?, ?>> operations) {
    cluster().add(operations);
    viewPersistence.restoreRemaining();
  }

  @Override
  public RpcMethods rpc() {
    return node.rpcMethods();
  }

  @Override
  public boolean awaitsInitialTokens() {
    return !dependencies.tokensCreated().toCompletableFuture().isDone();
  }

  @Override
  public TokenSource tokenSource() {
    return node.tokenSource();
  }

  @Override
  public AgentTokens tokens() {
    return node.tokens();
  }

  @Override
  public AgentTls tls() {
    return node.tls();
  }

  @Override
  public Optional<KeyManager> autoCertificate() {
    return Optional.of(node.tls().autoCertificate())
        .filter(_ -> config().rpcTls().autoEncrypt().tls());
  }

  @Override
  public List<Extension> extensions() {
    return extensions;
  }

  @Override
  public LocalState local() {
    return local.state();
  }

  @Override
  public CompletableFuture<Void> synced() {
    return local.synced();
  }

  @Override
  public Registrations registrations() {
    return local.registrations();
  }

  @Override
  public AgentSelf self() {
    return new AgentSelfBuilder(loaded, nodeId(), cluster, node.server(), local.state()).build();
  }

  @Override
  public List<Member> members(boolean wan) {
    Instant now = clock().now();
    return cluster.members(wan).stream().map(member -> member.at(now)).toList();
  }

  @Override
  public void join(String address, boolean wan) {
    int _ = cluster.join(address, wan);
  }

  @Override
  public void forceLeave(String name, boolean prune, boolean wan, String token) {
    new ForceLeave(cluster, node).run(name, prune, wan, token);
  }

  @Override
  public UserEvents events() {
    return events;
  }

  @Override
  public AgentMetrics metrics() {
    return metrics;
  }

  @Override
  public LogStream logs() {
    return dependencies.log();
  }

  @Override
  public synchronized void reload() {
    loaded = configReload.reload(loaded, false);
  }

  /// Like [#reload], but refuses to turn off the verification of certificates.
  public synchronized void reloadAutomatically() {
    loaded = configReload.reload(loaded, true);
  }

  /// The part of the [#diagnostics] to which the process reports its configured watches.
  public WatchProbe watchProbe() {
    return diagnostics.watches();
  }

  /// Compares the local services with the catalog now, and not at the next interval.
  public void syncCatalog() {
    local.syncAll();
  }

  /// Whether local services are being compared with the catalog or written to it.
  public boolean isSyncingCatalog() {
    return local.isSyncing();
  }

  /// Adds a component that applies reloaded configurations.
  ///
  /// @param preparation checks the new configuration and reads the files that it names, or throws
  ///   an [AgentException], so that nothing changes; the returned action applies the configuration
  public void onReload(Function<AgentConfig, Runnable> preparation) {
    configReload.add(preparation);
  }

  @Override
  public CompletableFuture<Void> leave() {
    if (restart.isStarted()) {
      return refuse("the agent is already stopping for a restart; use consul force-leave");
    }
    local.stopSyncing(); // the servers remove this node from the catalog
    CompletableFuture<Void> left = leaveSequence.leave(config());
    var _ = left.thenRun(() -> ended.complete(0));
    return left;
  }

  @Override
  public CompletableFuture<Optional<String>> restart() {
    if (leaveSequence.isStarted()) {
      return refuse("the agent is already leaving the cluster");
    }
    CompletableFuture<Optional<String>> announced = restart.announce();
    var _ = announced.thenRun(() -> ended.complete(1));
    return announced;
  }

  private static <T> CompletableFuture<T> refuse(String reason) {
    return CompletableFuture.failedFuture(new ApiException(ErrorKind.CONFLICT, reason));
  }

  /// Saves the statuses of the checks if the agent stops for a [#restart]. [#close] calls it.
  /// Blocks.
  public void saveStatuses() {
    if (restart.isStarted()) {
      local.resumption().saveForRestart();
    }
  }

  /// Prepares a server's stop so that no client sees an error: transfers leadership, refuses new
  /// requests of other agents, and completes those in progress. Blocks for a few seconds at most,
  /// and not at all on a single idle server.
  public void prepareStop() {
    node.prepareStop().join();
  }

  @Override
  public CompletableFuture<Integer> ended() {
    return ended;
  }

  @Override
  public void close() {
    SERVER_LOG.info("shutting down server");
    restart.close();
    saveStatuses();
    overloadSampling.close();
    viewPersistence.close();
    views.close();
    extensions.reversed().forEach(Extension::close);
    local.close();
    metrics.close();
    try {
      node.close();
    } finally {
      cluster.close();
      dependencies.identity().close();
      leavePlan.forEach(Runnable::run);
    }
  }
}
