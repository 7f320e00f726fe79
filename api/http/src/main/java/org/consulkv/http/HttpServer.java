package org.consulkv.http;

import static org.consulkv.http.discovery.catalog.CatalogParameters.addresses;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import org.consulkv.cache.view.ViewReads;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.AgentConfig.QueryConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.security.AclConfig;
import org.consulkv.environment.StartRollback;
import org.consulkv.http.agent.AgentRoutes;
import org.consulkv.http.agent.AgentlessRequests;
import org.consulkv.http.agent.CheckRoutes;
import org.consulkv.http.agent.ConflictRoutes;
import org.consulkv.http.agent.LocalChanges;
import org.consulkv.http.agent.LocalFilters;
import org.consulkv.http.agent.LocalHealthRoutes;
import org.consulkv.http.agent.MembershipRoutes;
import org.consulkv.http.agent.MetricsHistoryRoute;
import org.consulkv.http.agent.MetricsStreamRoute;
import org.consulkv.http.agent.MonitorRoute;
import org.consulkv.http.agent.RegistryChoice;
import org.consulkv.http.agent.ServiceRoutes;
import org.consulkv.http.agent.diagnostics.DiagnosticsRoutes;
import org.consulkv.http.agent.diagnostics.DoctorRoutes;
import org.consulkv.http.cluster.activity.ActivityRoutes;
import org.consulkv.http.cluster.activity.OutageRoutes;
import org.consulkv.http.cluster.doctor.FindingsRoute;
import org.consulkv.http.cluster.event.EventRoutes;
import org.consulkv.http.cluster.operator.LoadRoutes;
import org.consulkv.http.cluster.operator.OperatorRoutes;
import org.consulkv.http.cluster.operator.UpgradeRoutes;
import org.consulkv.http.cluster.operator.UsageRoute;
import org.consulkv.http.cluster.snapshot.SnapshotRoutes;
import org.consulkv.http.cluster.status.StatusRoutes;
import org.consulkv.http.discovery.catalog.CatalogRoutes;
import org.consulkv.http.discovery.catalog.HealthRoutes;
import org.consulkv.http.discovery.catalog.RegisterRoutes;
import org.consulkv.http.discovery.coordinate.CoordinateRoutes;
import org.consulkv.http.discovery.query.QueryRoutes;
import org.consulkv.http.forward.ForwardedRequestHandler;
import org.consulkv.http.forward.RequestForwarder;
import org.consulkv.http.keyvalue.kv.KvRoutes;
import org.consulkv.http.keyvalue.session.SessionRoutes;
import org.consulkv.http.keyvalue.txn.TxnRoutes;
import org.consulkv.http.listener.Congestion;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.HttpListener;
import org.consulkv.http.listener.ListenerConfig;
import org.consulkv.http.listener.ListenerTls;
import org.consulkv.http.listener.RequestHandlers;
import org.consulkv.http.openapi.OpenApiRoute;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.Api;
import org.consulkv.http.route.ApiConfig;
import org.consulkv.http.route.BodyDecoder;
import org.consulkv.http.route.IntendedAgent;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.WriteOrder;
import org.consulkv.http.security.acl.AclRoutes;
import org.consulkv.http.security.acl.DisabledAclRoutes;
import org.consulkv.http.security.audit.AccessLog;
import org.consulkv.http.security.audit.AuditLog;
import org.consulkv.http.security.audit.AuditedCalls;
import org.consulkv.http.security.keyring.KeyringRoutes;
import org.consulkv.http.stream.ProxyRestarts;
import org.consulkv.http.ui.BrowsingRoutes;
import org.consulkv.http.ui.UiRoutes;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.acl.Authenticator;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.Extension;
import org.consulkv.runtime.upgrade.ClusterUpgrade;
import org.consulkv.server.Server;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.security.acl.TokenReads.AgentPolicy;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.SampleMetric;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP API of one agent: assembles the routes and listens on the configured addresses.
///
/// Threading: thread-safe.
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final HttpListener listener;

  private final AuditLog audit;
  private final Optional<KeyManager> autoCertificate;
  private final TrustedBalancers balancers;

  private HttpServer(
      HttpListener listener,
      AuditLog audit,
      Optional<KeyManager> autoCertificate,
      TrustedBalancers balancers) {
    this.listener = listener;
    this.balancers = balancers;
    this.audit = audit;
    this.autoCertificate = autoCertificate;
  }

  /// Loads the classes and native libraries that [#start] needs, in a background thread.
  public static void prepare() {
    Thread.ofPlatform().daemon().name("http-prepare").start(HttpListener::load);
  }

  /// Starts listening.
  ///
  /// @throws IOException if an address cannot be bound
  public static HttpServer start(Agent agent) throws IOException {
    AgentConfig config = agent.config();
    return start(agent, config.addresses().http(), config.addresses().https());
  }

  static HttpServer start(Agent agent, List<ListenAddress> addresses, List<ListenAddress> secure)
      throws IOException {
    AgentConfig config = agent.config();
    ListenerConfig listening =
        new ListenerConfig(
            addresses,
            secure,
            config.limits().httpsHandshakeTimeout(),
            config.http().readHeaderTimeout(),
            config.http().timeouts(),
            config.addresses().unixSockets(),
            config.limits().httpMaxConnsPerClient(),
            config.http().maxHeaderBytes(),
            config.http().responseHeaders(),
            agent.eventLoops(),
            agent.resources().input(),
            agent.resources().openRequests());
    ListenerTls tls = secure.isEmpty() ? null : Certificates.of(config, agent.autoCertificate());
    try (var rollback = new StartRollback()) {
      AuditLog audit = AuditLog.open(config.audit(), agent.metrics(), agent.clock());
      rollback.add(audit::close);
      ApiDispatcher api = api(agent, audit);
      HttpListener listener = HttpListener.start(listening, api, tls);
      rollback.add(listener::close);
      var balancers =
          new TrustedBalancers(
              InetAddress::getAllByName, agent.router().timers(), agent.resources().blocking());
      rollback.add(balancers::close);
      balancers.configure(config.proxyProtocol());
      for (ListenAddress address : config.proxyProtocol().addresses()) {
        listener.listenForBalancers(address, balancers::contains);
      }
      serveCalls(agent, api, listener::loop, audit);
      var congestion = new Congestion(agent.clock(), agent.resources().expiry());
      agent.admission().duringOverload(lasts -> listener.observeOverload(lasts, congestion));
      rollback.commit();
      return new HttpServer(listener, audit, agent.autoCertificate(), balancers);
    }
  }

  /// Starts the API without a listener and without the audit log. It answers the requests that
  /// other agents forward, and those that the caller passes to the result.
  ///
  /// @param loops supplies the event loop of each forwarded request
  public static RequestHandlers serve(Agent agent, Supplier<EventLoop> loops) {
    ApiDispatcher api = api(agent);
    serveCalls(agent, api, loops, AuditLog.DISABLED);
    return api;
  }

  private static void serveCalls(
      Agent agent, ApiDispatcher dispatcher, Supplier<EventLoop> loops, AuditLog audit) {
    ApiConfig config = dispatcher.api().config();
    new ForwardedRequestHandler(
            (method, target, headers, origin) ->
                dispatcher.openForwarded(method, target, headers, verified(origin, agent)),
            config.http().maxHeaderBytes(),
            loops,
            agent.cluster().positions(),
            agent.resources(),
            new AccessLog(agent.cluster().requestLog()))
        .addTo(
            agent.rpc(),
            Math.max(
                HttpLimits.BODY_BYTES, Math.max(config.maxValueBytes(), config.maxTxnBytes())));
    if (audit.isEnabled()) {
      agent.rpc().audit().connect(new AuditedCalls(audit, dispatcher.api().access()));
    }
    LOG.atDebug()
        .addKeyValue("methods", agent.rpc().names())
        .log("serving the calls of other agents");
  }

  /// Reads the certificates of HTTPS again.
  ///
  /// @return applies the certificates, the balancers and the limit of connections per client to new
  ///   connections
  /// @throws org.consulkv.environment.AgentException if the certificates cannot be used
  public Runnable prepare(AgentConfig config) {
    Optional<ListenerTls> certificates =
        config.addresses().https().isEmpty()
            ? Optional.empty()
            : Optional.of(Certificates.of(config, autoCertificate));
    return () -> {
      listener.connectionsPerClient(config.limits().httpMaxConnsPerClient());
      balancers.configure(config.proxyProtocol());
      certificates.ifPresent(listener::certificates);
    };
  }

  /// The API without a listener.
  static ApiDispatcher api(Agent agent) {
    return api(agent, AuditLog.DISABLED);
  }

  private static ApiDispatcher api(Agent agent, AuditLog audit) {
    ApiConfig config = ApiConfig.of(agent.config());
    AgentConfig agentConfig = agent.config();
    QueryConfig queries = agentConfig.queries();
    var waits = new WaitTimes(agent.randomSource(), queries.defaultTime(), queries.maxTime());
    Authenticator access =
        new Authenticator(
            agentConfig.acl().enabled()
                || agent.server().filter(it -> it.config().acl().enabled()).isPresent(),
            agent.tokenSource(),
            agent.tokens(),
            agentConfig.acl(),
            config.nodeName());
    Optional<ReplicaStatus> replica = agent.server().map(Server::replica);
    Gateway gateway =
        agent
            .server()
            .map(server -> server.gateway().with(access))
            .orElseGet(() -> Gateway.ofClientAgent(config.datacenter(), access));
    var views =
        new ViewReads(
            agent.views(),
            agent.resources().requestWorkers("query"),
            agent.resources().openRequests());
    ReadHandler reading =
        new ReadHandler(
            () -> replica.map(ReplicaStatus::contact).orElse(ReplicaStatus.Contact.NONE),
            () -> agent.server().map(Server::timeline).orElse(0L),
            agent.server().map(Server::tokens),
            waits,
            requested -> agent.router().waitLimit(requested),
            agent.metrics().counter(CounterMetric.RPC_QUERY),
            views);
    agent
        .metrics()
        .gauge(
            GaugeMetric.RPC_QUERIES_BLOCKING,
            () -> agent.server().map(Server::waitingQueries).orElse(0) + views.waiting());
    var bodies =
        new BodyDecoder(
            agent.resources().requestWorkers("decode"),
            agent.resources().openRequests(),
            agent.router().timers());
    var dispatcher = new CompletableFuture<ApiDispatcher>();
    dispatcher.complete(
        new ApiDispatcher(
            new Api(
                config,
                gateway,
                new Envelope.Target("", agent.router()::knows, false),
                agent.router(),
                new RequestForwarder(agent, waits),
                agent.cluster().retryableWrites(),
                new WriteOrder(),
                access,
                bodies,
                agent.clock(),
                agent.resources().blocking(),
                agent.server().isPresent(),
                new IntendedAgent(
                    config.nodeName(),
                    List.of(
                        agentConfig.addresses().advertise(),
                        agentConfig.addresses().advertiseWan()),
                    agent.server().isPresent(),
                    agentConfig.agentless().enabled(),
                    () -> agent.members(false).size() <= 1,
                    IntendedAgent::isOnNetworkInterface)),
            routes(agent, config, reading, waits, dispatcher),
            new RequestIntake(agent, waits),
            audit,
            new AccessLog(agent.cluster().requestLog())));
    return dispatcher.join();
  }

  /// Only servers have a port for calls, so other agents have nothing to verify.
  private static RequestOrigin verified(RequestOrigin claimed, Agent agent) {
    String datacenter = agent.config().node().datacenter();
    return agent
        .claims()
        .map(claims -> claimed.verified(RpcPeer.current(), claims, datacenter))
        .orElse(claimed);
  }

  /// @param dispatcher of these routes; complete before the first request
  private static LazyRoutes routes(
      Agent agent,
      ApiConfig config,
      ReadHandler reading,
      WaitTimes waits,
      CompletableFuture<ApiDispatcher> dispatcher) {
    var restarts = new ProxyRestarts(agent.clock(), agent.cluster().router().timers());
    var kv = new KvRoutes(reading, agent.cluster(), agent.clock(), restarts);
    Supplier<Routes> kvAndStatus =
        () -> {
          Routes routes = new Routes();
          kv.addTo(routes, config.maxValueBytes());
          StatusRoutes.addTo(routes);
          return routes;
        };
    Routes initial = kvAndStatus.get();
    initial.measure(agent.metrics(), config.nodeName());
    return new LazyRoutes(
        initial,
        () -> {
          Routes routes = kvAndStatus.get();
          addRemaining(agent, config, reading, waits, restarts, routes);
          new FindingsRoute(dispatcher.join()::open).addTo(routes);
          routes.measure(agent.metrics(), config.nodeName());
          ExcludedEndpoints.addTo(routes);
          return routes;
        });
  }

  private static void addRemaining(
      Agent agent,
      ApiConfig config,
      ReadHandler reading,
      WaitTimes waits,
      ProxyRestarts restarts,
      Routes routes) {
    new TxnRoutes(
            reading,
            config.datacenter(),
            config.maxValueBytes(),
            agent.config().kv().txnMaxOps(),
            agent.metrics().sample(SampleMetric.TXN_READ))
        .addTo(routes, config.maxTxnBytes());
    new SessionRoutes(reading).addTo(routes);
    new QueryRoutes(reading).addTo(routes);

    new EventRoutes(reading, agent.events()).addTo(routes);
    new CatalogRoutes(reading, agent::datacenters, agent.metrics()).addTo(routes);

    new HealthRoutes(reading, agent.config().queries().streaming()).addTo(routes);
    new RegisterRoutes(config.datacenter()).addTo(routes);
    new CoordinateRoutes(reading, agent::datacenters).addTo(routes);
    new UiRoutes(reading, config.datacenter()).addTo(routes);
    new BrowsingRoutes(reading).addTo(routes);
    new ActivityRoutes(reading, agent.clock()).addTo(routes);
    new OutageRoutes(reading).addTo(routes);
    new OperatorRoutes(reading).addTo(routes);
    new UsageRoute(reading, config.datacenter(), agent::datacenters).addTo(routes);
    new LoadRoutes(reading, agent::callers).addTo(routes);
    new UpgradeRoutes(new ClusterUpgrade(agent.cluster())).addTo(routes);
    new KeyringRoutes(agent.keyrings()).addTo(routes);
    new SnapshotRoutes(reading, agent.config().process().spool()).addTo(routes);
    var filters =
        new LocalFilters(
            agent.resources().requestWorkers("query"),
            agent.resources().openRequests(),
            agent.router().timers());
    Executor mayBlock = agent.resources().blocking();
    new AgentRoutes(agent, filters, mayBlock).addTo(routes);
    addLocal(agent, config, filters, waits, restarts, routes);
    new OpenApiRoute(mayBlock).addTo(routes);
    new MonitorRoute(agent.logs()).addTo(routes);
    new DiagnosticsRoutes(
            () -> agent.config().process().enableDebug(),
            agent.resources().pools().of("diagnostics", 8))
        .addTo(routes);
    new DoctorRoutes(agent.diagnostics()).addTo(routes);
    new ConflictRoutes(reading, agent.registrations().replacements()).addTo(routes);

    new MetricsHistoryRoute(agent.metrics()).addTo(routes);
    new MetricsStreamRoute(agent.metrics(), mayBlock).addTo(routes);
    AclConfig acl = agent.config().acl();
    var policy = new AgentPolicy(config.nodeName(), acl.defaultPolicy(), acl.downPolicy());
    new AclRoutes(reading, policy, agent.config().process().dataDir()).addTo(routes);
    for (Extension extension : agent.extensions()) {
      if (extension instanceof ApiExtension api) {
        api.addRoutes(routes, reading);
      }
    }
    if (!acl.enabled() && agent.server().filter(it -> it.config().acl().enabled()).isEmpty()) {
      DisabledAclRoutes.replaceIn(routes, agent.config().process().enableDebug());
    }
  }

  /// Adds the routes for this agent's own services, checks, members and tokens.
  private static void addLocal(
      Agent agent,
      ApiConfig config,
      LocalFilters filters,
      WaitTimes waits,
      ProxyRestarts restarts,
      Routes routes) {
    Executor mayBlock = agent.resources().blocking();
    var changes = new LocalChanges(agent, mayBlock);
    var registry =
        new RegistryChoice(agent.cluster(), agent.local(), agent.config().agentless().enabled());
    var agentless = new AgentlessRequests(agent, changes, restarts);
    new ServiceRoutes(
            agent.local(),
            agent.registrations(),
            config.datacenter(),
            waits,
            changes,
            filters,
            registry,
            agentless)
        .addTo(routes);
    new CheckRoutes(
            agent.local(), agent.registrations(), changes, filters, registry, agentless, restarts)
        .addTo(routes);
    new LocalHealthRoutes(agent.local(), config.datacenter(), filters, registry, agentless)
        .addTo(routes);
    new MembershipRoutes(agent, mayBlock).addTo(routes);
  }

  /// The addresses that it listens on.
  public List<SocketAddress> addresses() {
    return listener.addresses();
  }

  /// Makes busy clients close their connections before a stop; see [HttpListener#drain].
  public void drain(Duration maxWait) {
    listener.drain(maxWait);
  }

  /// Stops gracefully: closes the listening sockets, answers blocking queries at once, and waits
  /// for other requests in progress.
  public void stop(Duration maxWait) {
    listener.stop(maxWait);
    balancers.close();
    audit.close();
  }

  /// Stops immediately.
  @Override
  public void close() {
    listener.close();
    balancers.close();
    audit.close();
  }
}
