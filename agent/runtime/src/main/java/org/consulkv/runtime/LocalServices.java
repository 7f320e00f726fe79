package org.consulkv.runtime;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.schedule.CheckListener;
import org.consulkv.config.AgentConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.StartRollback;
import org.consulkv.environment.directory.DataDirectory;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.membership.coordinate.CoordinateReporter;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.registry.agentless.LocalCopyRemoval;
import org.consulkv.registry.keycheck.FormerNames;
import org.consulkv.registry.keycheck.KeyCheckRunner;
import org.consulkv.registry.keycheck.NodeKeyChecks;
import org.consulkv.registry.keycheck.ServerChecks;
import org.consulkv.registry.local.CatalogCheckSource;
import org.consulkv.registry.local.CheckResumption;
import org.consulkv.registry.local.CriticalServiceReaper;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.registry.local.LocalAliasSource;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.registry.sync.AntiEntropy;
import org.consulkv.registry.sync.CatalogEntryWatch;
import org.consulkv.registry.sync.FailureAnnouncer;
import org.consulkv.registry.sync.NodeCatalog;
import org.consulkv.registry.sync.ProxyDefaultsWatch;
import org.consulkv.registry.sync.SyncIntervals;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.FencedWriter;
import org.consulkv.runtime.self.NodeRegistration;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;

/// This agent's own services and checks: local state, running checks, saved files and anti-entropy,
/// started and stopped together.
///
/// Threading: thread-safe.
final class LocalServices implements AutoCloseable {
  private final LocalState state;
  private final DeferredOutputs deferrals;
  private final CheckRunners runners;
  private final Registrations registrations;
  private final CheckResumption resumption;
  private final CriticalServiceReaper reaper;
  private final AntiEntropy antiEntropy;
  private final CatalogEntryWatch entryWatch;
  private final ProxyDefaultsWatch defaultsWatch;
  private final KeyCheckRunner keyChecks;
  private final FailureAnnouncer announcer;
  private final ServerChecks serverChecks;
  private final FormerNames formerNames;
  private final PeriodicTask copyRemoval;
  private final Optional<CoordinateReporter> coordinate;

  private LocalServices(
      LocalState state,
      DeferredOutputs deferrals,
      CheckRunners runners,
      Registrations registrations,
      CheckResumption resumption,
      CriticalServiceReaper reaper,
      AntiEntropy antiEntropy,
      CatalogEntryWatch entryWatch,
      ProxyDefaultsWatch defaultsWatch,
      KeyCheckRunner keyChecks,
      FailureAnnouncer announcer,
      ServerChecks serverChecks,
      FormerNames formerNames,
      PeriodicTask copyRemoval,
      Optional<CoordinateReporter> coordinate) {
    this.state = state;
    this.deferrals = deferrals;
    this.runners = runners;
    this.registrations = registrations;
    this.resumption = resumption;
    this.reaper = reaper;
    this.antiEntropy = antiEntropy;
    this.entryWatch = entryWatch;
    this.defaultsWatch = defaultsWatch;
    this.keyChecks = keyChecks;
    this.announcer = announcer;
    this.serverChecks = serverChecks;
    this.formerNames = formerNames;
    this.copyRemoval = copyRemoval;
    this.coordinate = coordinate;
  }

  /// @throws AgentException if a definition of the configuration cannot be registered
  static LocalServices start(
      AgentConfig config,
      AgentDependencies dependencies,
      CheckRunners.Probers probers,
      Metrics metrics,
      ClusterMembership cluster,
      ClusterNode node,
      StartRollback rollback) {
    Executor virtual = dependencies.resources().blocking();
    Cluster operations = node.operations();
    String name = config.node().name();
    var writer = new FencedWriter(operations, name, node.tokens()::agent);
    var catalog =
        new NodeCatalog(
            operations,
            writer,
            name,
            node.tokens()::agent,
            metric -> metrics.counter(metric).add(1),
            node.tokens()::agentRefused);
    var ownChecks = new NodeKeyChecks(operations, writer, name, node.tokens()::agent);
    Backoff backoff = SyncIntervals.DEFAULT.backoff(cluster::size, dependencies.randomSource());
    DeferredOutputs deferrals =
        new DeferredOutputs(
            dependencies.timers(), dependencies.randomSource(), config.checks().updateInterval());
    LocalState state =
        new LocalState(
            NodeRegistration.of(config, dependencies.identity().nodeId()),
            dependencies.clock(),
            deferrals,
            node.tokens());
    Function<CheckListener, CheckRunners> newRunners =
        listener ->
            new CheckRunners(
                config.checks().settings(),
                dependencies.clock(),
                dependencies.timers(),
                dependencies.resources().expiry().extending(dependencies.timers()),
                dependencies.randomSource(),
                new LocalAliasSource(
                    state,
                    CatalogCheckSource.of(operations, dependencies.timers(), backoff),
                    Optional.of(node.tokenSource()).filter(_ -> config.acl().enabled()),
                    node.tokens()::agent,
                    config.agentless().enabled(),
                    dependencies.timers()),
                listener,
                probers.open(node.tls()::checks, dependencies.clock(), false));
    CheckRunners runners = newRunners.apply(state);
    rollback.add(runners::close);
    Registrations registrations =
        new Registrations(
            state,
            runners,
            config.checks().settings(),
            dependencies.identity().directory().map(DataDirectory::path),
            dependencies.clock(),
            dependencies.timers(),
            virtual);
    try {
      registrations.restore(config.definitions(), dependencies.clock());
    } catch (ApiException e) {
      throw new AgentException(String.valueOf(e.getMessage()), e);
    }
    var resumption =
        new CheckResumption(
            state,
            registrations,
            dependencies.identity().directory().map(DataDirectory::path),
            dependencies.clock(),
            dependencies.timers(),
            virtual);
    rollback.add(resumption::close);
    AntiEntropy antiEntropy =
        AntiEntropy.start(
            state,
            new ObservedCatalog(catalog, resumption),
            dependencies.timers(),
            dependencies.randomSource(),
            afterStart(node, dependencies, virtual),
            cluster::size,
            SyncIntervals.DEFAULT);
    rollback.add(antiEntropy::close);
    cluster.onServer(antiEntropy::serverDiscovered);
    node.tokens().onChange(antiEntropy::syncAll);
    node.tls().onFirstCertificate(antiEntropy::syncAll);
    ProxyDefaultsWatch defaultsWatch =
        new ProxyDefaultsWatch(
            catalog,
            dependencies.timers(),
            dependencies.randomSource(),
            virtual,
            registrations::defaults);
    registrations.onProxy(defaultsWatch::start);
    var keyChecks =
        new KeyCheckRunner(
            name,
            ownChecks,
            newRunners,
            config.checks().updateInterval(),
            new Account(HeapShare.KEY_CHECKS::bytes),
            dependencies.timers(),
            dependencies.randomSource(),
            backoff);
    rollback.add(keyChecks::close);
    operations
        .timelines()
        .onChange((datacenter, _) -> {
          if (datacenter.isEmpty()) {
            antiEntropy.syncAllSoon(keyChecks::resendResults);
          }
        });
    afterStart(node, dependencies, virtual).execute(keyChecks::start);
    var announcer =
        new FailureAnnouncer(
            () -> LongStream.concat(state.unwrittenFailures(), keyChecks.unwrittenFailures()),
            cluster.failures()::announce,
            () -> {
              antiEntropy.syncAll();
              keyChecks.resendResults();
            },
            dependencies.timers(),
            dependencies.randomSource());
    rollback.add(announcer::close);
    cluster.failures().answerWith(announcer::answer);
    afterStart(node, dependencies, virtual).execute(announcer::start);
    var serverChecks =
        new ServerChecks(client ->
            new KeyCheckRunner(
                OwnCheck.SERVERS,
                client,
                listener ->
                    runners.with(
                        listener, probers.open(node.tls()::checks, dependencies.clock(), true)),
                config.checks().updateInterval(),
                new Account(HeapShare.SERVER_CHECKS::bytes),
                dependencies.timers(),
                dependencies.randomSource(),
                backoff));
    rollback.add(serverChecks::close);
    node.server().ifPresent(server -> serverChecks.start(server.serverProbes()));
    var formerNames =
        new FormerNames(
            name,
            dependencies.identity().nodeId(),
            () -> catalog.view().thenApply(view -> view.node().map(row -> row.id()).orElse("")),
            ownChecks::moveFrom,
            dependencies.timers());
    rollback.add(formerNames::close);
    dependencies.identity().directory().map(DataDirectory::path).ifPresent(formerNames::start);
    PeriodicTask copyRemoval =
        LocalCopyRemoval.of(
            state, registrations, operations, node.server().isPresent(), dependencies.timers());
    rollback.add(copyRemoval::close);
    if (config.agentless().enabled()) {
      afterStart(node, dependencies, virtual).execute(copyRemoval::start);
    }
    metrics.gauge(GaugeMetric.KV_CHECKS_RUNNING, () -> keyChecks.size() + serverChecks.size());
    return new LocalServices(
        state,
        deferrals,
        runners,
        registrations,
        resumption,
        CriticalServiceReaper.start(state, registrations, catalog, dependencies.timers()),
        antiEntropy,
        CatalogEntryWatch.start(
            catalog::awaitEntryChange,
            dependencies.timers(),
            dependencies.randomSource(),
            backoff,
            antiEntropy::syncAll),
        defaultsWatch,
        keyChecks,
        announcer,
        serverChecks,
        formerNames,
        copyRemoval,
        coordinate(config, dependencies, cluster, catalog));
  }

  /// Shows each view to the [CheckResumption] before it is compared.
  private record ObservedCatalog(NodeCatalog catalog, CheckResumption resumption)
      implements AntiEntropy.Catalog {
    @Override
    public CompletableFuture<CatalogView> view() {
      return catalog.view().thenCompose(resumption::observe);
    }

    @Override
    public CompletableFuture<Void> change(CatalogCommand command, String token) {
      return catalog.change(command, token);
    }

    @Override
    public CompletableFuture<Void> recover(Check check) {
      return catalog.recover(check);
    }

    @Override
    public CompletableFuture<Void> fail(Check check) {
      return catalog.fail(check);
    }
  }

  /// Postpones tasks until a server has loaded its files, and `-secure` has created the tokens that
  /// the catalog would ask for.
  private static Executor afterStart(
      ClusterNode node, AgentDependencies dependencies, Executor executor) {
    return task -> {
      var _ =
          node.opened().runAfterBoth(dependencies.tokensCreated(), () -> executor.execute(task));
    };
  }

  private static Optional<CoordinateReporter> coordinate(
      AgentConfig config,
      AgentDependencies dependencies,
      ClusterMembership cluster,
      NodeCatalog catalog) {
    if (config.node().disableCoordinates()) {
      return Optional.empty();
    }
    Supplier<NodeCoordinate> current =
        () -> new NodeCoordinate(config.node().name(), "", cluster.coordinate());
    return Optional.of(
        new CoordinateReporter(
            dependencies.timers(),
            dependencies.randomSource(),
            cluster::size,
            () -> catalog.updateCoordinate(current.get())));
  }

  LocalState state() {
    return state;
  }

  Registrations registrations() {
    return registrations;
  }

  CheckResumption resumption() {
    return resumption;
  }

  /// @throws AgentException if a definition cannot be registered; nothing changes then
  void reload(AgentConfig config) {
    try {
      registrations.reload(config.definitions());
    } catch (ApiException e) {
      throw new AgentException(String.valueOf(e.getMessage()), e);
    }
    deferrals.interval(config.checks().updateInterval());
    runners.discardOutput(config.checks().discardOutput());
    keyChecks.reload(config.checks().updateInterval(), config.checks().discardOutput());
    serverChecks.reload(config.checks().updateInterval(), config.checks().discardOutput());
    state.node(NodeRegistration.of(config, state.node().id()));
  }

  void syncAll() {
    antiEntropy.syncAll();
  }

  CompletableFuture<Void> synced() {
    return antiEntropy.synced();
  }

  boolean isSyncing() {
    return antiEntropy.isSyncing();
  }

  /// Stops writing to the catalog.
  void stopSyncing() {
    entryWatch.close();
    defaultsWatch.close();
    keyChecks.close();
    announcer.close();
    serverChecks.close();
    formerNames.close();
    copyRemoval.close();
    antiEntropy.close();
  }

  @Override
  public void close() {
    coordinate.ifPresent(CoordinateReporter::close);
    reaper.close();
    stopSyncing();
    resumption.close();
    runners.close();
  }
}
