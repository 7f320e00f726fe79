package org.consulkv.http;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.release.Release;
import org.consulkv.cache.view.CachePolicy;
import org.consulkv.cache.view.ViewContext;
import org.consulkv.cache.view.Views;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.AclConfig;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.membership.Member;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.membership.event.UserEvent;
import org.consulkv.membership.event.UserEvents;
import org.consulkv.membership.pool.KeyringOperations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.agentless.RemoteRegistry;
import org.consulkv.registry.keycheck.NodeKeyChecks;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.registry.sync.NodeCatalog;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.acl.RemoteTokens;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.query.QueryFailover;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.tls.AgentTls;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.Extension;
import org.consulkv.runtime.diagnostics.ClusterLoad;
import org.consulkv.runtime.diagnostics.Diagnostics;
import org.consulkv.runtime.diagnostics.Diagnostics.ServerDiagnostics;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls;
import org.consulkv.runtime.self.AgentSelf;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.telemetry.log.LogStream;
import org.consulkv.telemetry.log.RequestLog;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.telemetry.metrics.MetricsHistory;
import org.consulkv.telemetry.metrics.SampleMetric;

/// An agent with a real server and empty or minimal values for everything else.
final class FakeAgent implements Agent {
  private final AgentConfig config;
  private final Optional<Server> server;
  private final AgentTokens tokens;
  private final TokenSource tokenSource;
  private final LocalState local;
  private final Router router;
  private final RpcMethods rpc = new RpcMethods();
  private final Cluster cluster;
  private final Views views;
  private final Registrations registrations;

  /// Those that `META-INF/services` lists in the test resources of the module whose tests run. A
  /// test may add routes with another one, before its first request.
  private final List<Extension> extensions =
      ServiceLoader.load(Extension.class).stream()
          .map(ServiceLoader.Provider::get)
          .collect(Collectors.toCollection(CopyOnWriteArrayList::new));

  private final CompletableFuture<Integer> ended = new CompletableFuture<>();
  private final AtomicLong lamportTime = new AtomicLong(1);
  private final UserEvents events =
      new UserEvents(
          "node1",
          () -> Map.of("web", Set.of("v1")),
          new SystemRandomSource(),
          this::loopBack,
          WorkerThreads.of("events", 1));
  private final List<LogStream.Sink> sinks = new CopyOnWriteArrayList<>();

  /// @param server empty for a client agent
  FakeAgent(AgentConfig config, Optional<Server> server, Router router, Timers timers) {
    this.config = config;
    this.server = server;
    this.router = router;
    cluster =
        new Cluster(
            router,
            server,
            rpc,
            CallWorkers.PROCESS,
            new RequestLog(config.log()::slowRequestThreshold, () -> {}, timers));
    cluster.add(QueryFailover.OPERATIONS);
    cluster.add(List.of(RemoteTokens.OPERATION));
    cluster.add(NodeKeyChecks.operations((_, _, _) -> {}));
    cluster.add(NodeCatalog.OPERATIONS);
    cluster.add(RemoteRegistry.operations());
    tokenSource =
        server
            .<TokenSource>map(Server::tokens)
            .orElseGet(() -> new RemoteTokens(cluster, config.acl()));
    tokens = new AgentTokens(acl(config.acl(), server), Optional.empty());
    var clock = new SystemClock();
    var randomSource = new SystemRandomSource();
    local =
        new LocalState(
            new Node(
                RunningApi.NODE_ID, "node1", "127.0.0.1", "dc1", null, null, Locality.NONE, 0, 0),
            clock,
            new DeferredOutputs(timers, randomSource, Duration.ZERO),
            AgentTokens.DISABLED);
    views =
        new Views(
            new ViewContext(
                cluster,
                () -> 1,
                clock,
                timers,
                randomSource,
                CallWorkers.PROCESS::execute,
                () -> 1 << 24,
                config.cache(),
                _ -> _ -> {}),
            CachePolicy.of(config),
            view -> view);
    server.ifPresent(it -> it.failOverTo(QueryFailover.through(cluster, this::datacenters)));

    var runners =
        new CheckRunners(
            CheckSettings.DEFAULT,
            clock,
            timers,
            randomSource,
            AliasSource.NONE,
            local,
            CheckRunners.Probers.SYSTEM.open(() -> CheckTls.SYSTEM, clock, false));
    registrations =
        new Registrations(
            local, runners, CheckSettings.DEFAULT, Optional.empty(), clock, timers, Runnable::run);
    server.ifPresent(it ->
        it.provide(
            Maintenance.Agents.class,
            new Maintenance.Agents() {
              @Override
              public CompletableFuture<Void> send(Maintenance.Change change) {
                return CompletableFuture.runAsync(
                    () -> registrations.maintain(change), Runnable::run);
              }

              @Override
              public List<Maintenance.Change> redeem(Maintenance.Redeem call) {
                return List.of(); // it issues no tickets
              }
            }));
    extensions.forEach(extension -> extension.start(this, clock, timers, randomSource));
  }

  /// Access control is enabled where the server has it.
  private static AclConfig acl(AclConfig config, Optional<Server> server) {
    return new AclConfig(
        config.enabled() || server.filter(it -> it.config().acl().enabled()).isPresent(),
        config.defaultPolicy(),
        config.downPolicy(),
        config.keyListPolicy(),
        config.tokenPersistence(),
        false,
        config.tokenTtl(),
        config.tokens());
  }

  /// Some tests need two, also on a machine with one processor.
  @Override
  public int eventLoops() {
    return Math.max(2, Agent.super.eventLoops());
  }

  @Override
  public AgentConfig config() {
    return config;
  }

  @Override
  public String nodeId() {
    return RunningApi.NODE_ID;
  }

  @Override
  public Clock clock() {
    return new SystemClock();
  }

  @Override
  public RandomSource randomSource() {
    return new SystemRandomSource();
  }

  @Override
  public ProcessResources resources() {
    return ProcessResources.system();
  }

  @Override
  public Optional<Server> server() {
    return server;
  }

  @Override
  public Router router() {
    return router;
  }

  @Override
  public Views views() {
    return views;
  }

  @Override
  public Cluster cluster() {
    return cluster;
  }

  @Override
  public RpcMethods rpc() {
    return rpc;
  }

  @Override
  public TokenSource tokenSource() {
    return tokenSource;
  }

  @Override
  public AgentTokens tokens() {
    return tokens;
  }

  @Override
  public AgentTls tls() {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<Extension> extensions() {
    return extensions;
  }

  @Override
  public LocalState local() {
    return local;
  }

  @Override
  public CompletableFuture<Void> synced() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public Registrations registrations() {
    return registrations;
  }

  @Override
  public CompletableFuture<List<DatacenterCoordinates>> datacenters() {
    NodeCoordinate here = new NodeCoordinate("node1", "", Coordinate.ORIGIN);
    return CompletableFuture.completedFuture(
        Stream.of("dc1", "dc2")
            .filter(name -> name.equals("dc1") || router().knows(name))
            .map(name -> new DatacenterCoordinates(name, List.of(here)))
            .toList());
  }

  @Override
  public CompletableFuture<ClusterLoad.Report> callers(String token) {
    return CompletableFuture.completedFuture(new ClusterLoad.Report(List.of(), List.of()));
  }

  @Override
  public Diagnostics diagnostics() {
    var own =
        new DiagnosticsCalls.AgentDiagnostics(
            "fake",
            true,
            0,
            0,
            1,
            new DiagnosticsCalls.Protection("", false, false, false, false),
            new DiagnosticsCalls.Disk("", 0, 0, 0, "", 0, ""),
            new DiagnosticsCalls.Replica(true, true, 1, 0, 0, 0, 0, false, List.of(), List.of(), 0),
            new DiagnosticsCalls.Backups(0, 0, "", 0),
            List.of(),
            List.of(),
            "",
            "",
            List.of(),
            "",
            List.of(),
            0,
            false,
            0,
            0,
            0,
            List.of());
    return new Diagnostics() {
      @Override
      public String loading() {
        return "";
      }

      @Override
      public boolean storesTokens() {
        return true;
      }

      @Override
      public CompletableFuture<List<String>> faults() {
        return CompletableFuture.completedFuture(List.of());
      }

      @Override
      public CompletableFuture<DiagnosticsCalls.AgentDiagnostics> ofAgent() {
        return CompletableFuture.completedFuture(own);
      }

      @Override
      public CompletableFuture<List<ServerDiagnostics>> ofServers(String token) {
        return CompletableFuture.completedFuture(
            List.of(new ServerDiagnostics("fake", own, 0, "")));
      }
    };
  }

  @Override
  public KeyringOperations keyrings() {
    return _ -> CompletableFuture.completedFuture(List.of());
  }

  @Override
  public void join(String address, boolean wan) {}

  @Override
  public void forceLeave(String node, boolean prune, boolean wan, String token) {}

  @Override
  public AgentSelf self() {
    return new AgentSelf(
        Map.of("Version", "1.10.12"),
        Map.of(),
        Map.of(),
        member("node1"),
        new TreeMap<>(),
        Map.of());
  }

  private static Member member(String name) {
    return new Member(
        name, "127.0.0.1", 8301, new TreeMap<>(), 1, 1, 5, 2, 2, 5, 4, Release.current(), false);
  }

  @Override
  public List<Member> members(boolean wan) {
    return List.of(member(wan ? "node1.dc1" : "node1"));
  }

  @Override
  public UserEvents events() {
    return events;
  }

  @Override
  public Metrics metrics() {
    return noMetrics();
  }

  static Metrics noMetrics() {
    return new Metrics() {
      @Override
      public Counter counter(CounterMetric metric, String... labels) {
        return amount -> {};
      }

      @Override
      public Sample sample(SampleMetric metric, String... labels) {
        return nanos -> {};
      }

      @Override
      public void gauge(GaugeMetric metric, DoubleSupplier value, String... labels) {}

      @Override
      public <T> void gauges(Supplier<T> input, BiConsumer<T, GaugeValues> report) {}

      @Override
      public MetricsHistory history() {
        return MetricsHistory.EMPTY;
      }

      @Override
      public MetricsDump dump() {
        return new MetricsDump("", List.of(), List.of(), List.of());
      }

      @Override
      public Optional<String> prometheus() {
        return Optional.empty();
      }
    };
  }

  @Override
  public LogStream logs() {
    return (level, json, sink) -> {
      sinks.add(sink);
      sink.offer("the log begins\n");
      return () -> sinks.remove(sink);
    };
  }

  @Override
  public void reload() {}

  @Override
  public CompletableFuture<Optional<String>> restart() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  @Override
  public CompletableFuture<Void> leave() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Integer> ended() {
    return ended;
  }

  @Override
  public void close() {
    extensions.reversed().forEach(Extension::close);
  }

  /// Delivers an event as a pool of one member does.
  private CompletableFuture<Void> loopBack(UserEvent event) {
    events.receive(
        new UserEvent(
            event.id(),
            event.name(),
            event.payload(),
            event.nodeFilter(),
            event.serviceFilter(),
            event.tagFilter(),
            lamportTime.incrementAndGet()));
    return CompletableFuture.completedFuture(null);
  }
}
