package org.consulkv.benchmarks.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.keycheck.NodeKeyChecks;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.registry.local.LocalAliasSource;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.registry.sync.AntiEntropy;
import org.consulkv.registry.sync.CatalogEntryWatch;
import org.consulkv.registry.sync.NodeCatalog;
import org.consulkv.registry.sync.SyncIntervals;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.FencedWriter;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.routing.router.Router.RouterConfig;
import org.consulkv.routing.router.RpcRateLimiter;
import org.consulkv.server.Server;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.SyntaxFields;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.telemetry.log.RequestLog;

/// A client agent with one service, and the product's own anti-entropy, watch of its catalog entry,
/// choice of servers and retries.
///
/// Threading: confined to the simulation's thread.
final class SimulatedAgent {
  final Machine machine;
  final String service;
  private final Router router;
  private final Timers timers;
  private final Registrations registrations;
  private final AntiEntropy antiEntropy;
  private Optional<ServiceWatch> watch = Optional.empty();
  private long answeredNanos = -1;

  /// @param view returns the member whose view of the gossip pool this agent has
  SimulatedAgent(
      Network network,
      Machine machine,
      String service,
      RpcClient servers,
      Supplier<GossipMember> view) {
    this.machine = machine;
    this.service = service;
    timers = network.timersOf(machine);
    router =
        router(
            network,
            machine,
            new Connection(network, servers),
            server -> view.get().alive.get(server.number()),
            Leadership.NONE);
    String ip = machine.ip();
    LocalState state =
        new LocalState(
            new Node(
                machine.id(),
                machine.name(),
                ip,
                Machine.DATACENTER,
                Map.of("lan", ip, "wan", ip),
                Map.of("consul-network-segment", ""),
                Locality.NONE,
                0,
                0),
            network.time,
            new DeferredOutputs(timers, network.random, Duration.ZERO),
            AgentTokens.DISABLED);
    var runners =
        new CheckRunners(
            CheckSettings.DEFAULT,
            network.time,
            timers,
            network.random,
            new LocalAliasSource(
                state, (_, _, _) -> () -> {}, Optional.empty(), () -> "", false, timers),
            state,
            CheckRunners.Probers.SYSTEM.open(() -> CheckTls.SYSTEM, network.time, false));
    registrations =
        new Registrations(
            state,
            runners,
            CheckSettings.DEFAULT,
            Optional.empty(),
            network.time,
            timers,
            Runnable::run);
    register(ServiceWatch.OLD_PORT);
    Cluster cluster = operations(router, Optional.empty(), new RpcMethods());
    var writer = new FencedWriter(cluster, machine.name(), () -> "");
    var catalog = new NodeCatalog(cluster, writer, machine.name(), () -> "", _ -> {}, () -> {});
    antiEntropy =
        AntiEntropy.start(
            state,
            catalog,
            timers,
            network.random,
            Runnable::run,
            () -> view.get().alive.cardinality(),
            SyncIntervals.DEFAULT);
    var _ =
        CatalogEntryWatch.start(
            catalog::awaitEntryChange,
            timers,
            network.random,
            SyncIntervals.DEFAULT.backoff(() -> view.get().alive.cardinality(), network.random),
            antiEntropy::syncAll);
  }

  /// All steps of the operations run on the simulation's thread.
  static Cluster operations(Router router, Optional<Server> server, RpcMethods methods) {
    var cluster =
        new Cluster(
            router,
            server,
            methods,
            new CallWorkers(Runnable::run, router.timers()),
            RequestLog.NO_WARNINGS);
    cluster.add(NodeCatalog.OPERATIONS);
    cluster.add(NodeKeyChecks.operations((_, _, _) -> {}));
    return cluster;
  }

  static Router router(
      Network network,
      Machine machine,
      RpcClient rpc,
      Predicate<Machine> isAlive,
      Leadership leadership) {
    return new Router(
        rpc,
        new KnownServers(network.machines.subList(0, Machine.SERVERS), isAlive),
        leadership,
        RouterConfig.of(Machine.DATACENTER, Duration.ofSeconds(7), network.machines::size),
        network.time,
        network.timersOf(machine),
        network.random,
        RpcRateLimiter.NONE,
        _ -> {});
  }

  void register(int port) {
    String json = String.format(Locale.ROOT, "{\"Name\":\"%s\",\"Port\":%d}", service, port);
    try {
      registrations.register(
          ServiceDefinitionReader.read(new SyntaxFields(JsonSyntaxParser.parse(json))),
          CheckSettings.Origin.REMOTE,
          false);
    } catch (SyntaxException | JsonDecodeException e) {
      throw new IllegalStateException(e);
    }
  }

  void startWatch() {
    watch = Optional.of(new ServiceWatch(router, timers));
    watch.get().query();
  }

  Optional<ServiceWatch> watch() {
    return watch;
  }

  void serverDiscovered() {
    antiEntropy.serverDiscovered();
  }

  /// Whether a server has answered this agent since that time.
  boolean wasAnsweredSince(long nanos) {
    return answeredNanos >= nanos;
  }

  /// Passes calls to the servers while this machine runs.
  private final class Connection implements RpcClient {
    private final Network network;
    private final RpcClient servers;

    Connection(Network network, RpcClient servers) {
      this.network = network;
      this.servers = servers;
    }

    @Override
    public CompletableFuture<Bytes> call(
        InetSocketAddress to, String method, Bytes request, Duration timeout) {
      if (!network.runs(machine)) {
        return new CompletableFuture<>();
      }
      CompletableFuture<Bytes> result = servers.call(to, method, request, timeout);
      var _ = result.thenRun(() -> answeredNanos = network.time.nanos());
      return result;
    }

    @Override
    public InputStream exchange(InetSocketAddress to, String method, InputStream request)
        throws IOException {
      return servers.exchange(to, method, request);
    }

    @Override
    public void close() {}
  }

  private record KnownServers(List<Machine> machines, Predicate<Machine> isAlive)
      implements ServerDirectory {
    @Override
    public List<ServerInfo> servers() {
      return machines.stream().map(this::info).toList();
    }

    private ServerInfo info(Machine server) {
      return new ServerInfo(
          server.id(),
          server.name(),
          Machine.DATACENTER,
          server.node().address().toSocketAddress(),
          isAlive.test(server),
          true,
          0,
          false,
          "",
          new TreeMap<>());
    }

    @Override
    public List<ServerInfo> servers(String datacenter) {
      return servers();
    }

    @Override
    public List<String> datacenters() {
      return List.of(Machine.DATACENTER);
    }

    @Override
    public Optional<ServerInfo> byId(String id) {
      return servers().stream().filter(server -> server.id().equals(id)).findFirst();
    }

    @Override
    public void onChange(Runnable listener) {}
  }
}
