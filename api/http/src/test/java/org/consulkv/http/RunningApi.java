package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.consensus.InMemoryLog;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.http.listener.RawClient;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.runtime.server.RequestLimiter;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.security.acl.NewGrants;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.consulkv.server.security.acl.NewToken;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.autopilot.AutopilotTable;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.machine.Await;

/// The HTTP API of one agent on a free port of the loopback interface, with a log in memory.
final class RunningApi implements AutoCloseable {
  static final String NODE_ID = "8b2e5c7a-1111-2222-3333-444455556666";

  static final String MANAGEMENT = "management";

  final Store store = new Store();
  private final List<Throwable> fatal = new ArrayList<>();
  private final InMemoryLog<Outcome> log =
      new InMemoryLog<>(NODE_ID, "127.0.0.1:8300", store, fatal::add, LogLimits.DEFAULT);
  private final SystemTimers timers = new SystemTimers();
  final Server server;
  final FakeAgent agent;
  final HttpServer http;

  /// @param settings configuration in HCL
  RunningApi(String... settings) {
    this(new TestNetwork(), "node1", "dc1", settings);
  }

  /// An agent that denies requests by default, with the management token [#MANAGEMENT].
  static RunningApi secured(String... settings) {
    return new RunningApi(
        new TestNetwork(),
        "node1",
        "dc1",
        new AclSettings(
            true,
            false,
            "dc1",
            MANAGEMENT,
            Stream.of(settings).anyMatch(setting -> setting.contains("enable_key_list_policy")),
            Optional.empty()),
        settings);
  }

  /// A server that others can call.
  RunningApi(TestNetwork network, String name, String datacenter, String... settings) {
    this(network, name, datacenter, AclSettings.DISABLED, settings);
  }

  RunningApi(
      TestNetwork network, String name, String datacenter, AclSettings acl, String... settings) {
    this("", network, name, datacenter, acl, settings);
  }

  private static ClusterContext context(AgentConfig config, ClusterContext alone) {
    return new ClusterContext(
        alone.pool(),
        alone.membership(),
        alone.calls(),
        alone.cluster(),
        alone.autopilot(),
        alone.heartbeat(),
        alone.observer(),
        config.node().isInPrimaryDatacenter() ? "" : config.node().primaryDatacenter(),
        new RequestLimiter(config.limits()::requests, new SystemClock(), FakeAgent.noMetrics()));
  }

  /// The only server of a cluster with this identity.
  static RunningApi ofCluster(String identity) {
    return new RunningApi(identity, new TestNetwork(), "node1", "dc1", AclSettings.DISABLED);
  }

  private RunningApi(
      String cluster,
      TestNetwork network,
      String name,
      String datacenter,
      AclSettings acl,
      String... settings) {
    AgentConfig config = config(name, datacenter, settings);
    ServerConfig serverConfig = ServerConfig.of(name, NODE_ID, datacenter, "127.0.0.1", acl);
    server =
        Server.start(
            log,
            store,
            new SystemClock(),
            timers,
            new SystemRandomSource(),
            ProcessResources.system(),
            serverConfig,
            context(config, ClusterContext.of(ClusterContext.none(serverConfig).pool(), cluster)));

    Leadership own =
        new Leadership() {
          @Override
          public boolean leads() {
            return server.leads();
          }

          @Override
          public Optional<InetSocketAddress> leader() {
            return Optional.empty();
          }
        };
    agent =
        new FakeAgent(config, Optional.of(server), network.router(datacenter, own, timers), timers);
    network.add(name, datacenter, agent.rpc());
    try {
      http = HttpServer.start(agent, List.of(new ListenAddress.Tcp("127.0.0.1", 0)), List.of());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    // Wait for the writes that a new leader makes, so that they do not interfere with the test.
    Await.until(() -> knowsItself(name));
  }

  private boolean knowsItself(String name) {
    Snapshot now = store.snapshot();
    return AutopilotTable.config(now).isPresent()
        && (!server.config().acl().enabled()
            || AclQueries.token(now, WatchSet.NONE, Token.ANONYMOUS).value().isPresent())
        && now.first(CatalogTables.NODE_NAME, name, WatchSet.NONE).isPresent();
  }

  static AgentConfig config(String name, String datacenter, String... settings) {
    List<String> fragments = new ArrayList<>(List.of(settings));
    fragments.add("node_name = \"" + name + "\"");
    fragments.add("datacenter = \"" + datacenter + "\"");
    return ConfigLoader.load(
            new ConfigInput(true, List.of(), Optional.empty(), fragments, List.of()))
        .config();
  }

  /// Creates a token with these rules and returns its secret.
  String token(String rules) {
    String name = "policy" + index();
    server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new PolicyOperations.Create(
                new PolicyOperations.NewPolicy("", name, "", rules, List.of())))
        .join();
    return token(Duration.ZERO, name);
  }

  /// Creates a token with this policy and returns its secret.
  ///
  /// @param ttl zero for a token that does not expire
  String token(Duration ttl, String policy) {
    NewGrants grants =
        new NewGrants(List.of(new Link("", policy)), List.of(), List.of(), List.of());
    return server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new TokenWrites.Create(
                new NewToken("", "", "", List.of(), grants, false, "", "", ttl, null)))
        .join()
        .token()
        .secret();
  }

  /// Creates an expired management token that was not deleted yet, and returns its secret.
  String expiredToken() {
    AclId accessor = new AclId(UUID.randomUUID());
    Grants all = Grants.of(Policy.GLOBAL_MANAGEMENT);
    Token token =
        new Token(
            accessor,
            "expired",
            "",
            List.of(),
            all,
            false,
            "",
            "",
            Instant.EPOCH,
            Instant.EPOCH,
            0,
            0);
    server.writes().propose(new AclCommand.Create(token)).join();
    return token.secret();
  }

  SocketAddress address() {
    return http.addresses().getFirst();
  }

  RawClient client() throws IOException {
    return RawClient.to(http.addresses().getFirst());
  }

  /// Sends one request over a new connection.
  RawClient.Answer send(String token, String method, String target, String body) {
    byte[] bytes = body.getBytes(UTF_8);
    String head =
        "%s %s HTTP/1.1\r\nHost: a\r\nX-Consul-Token: %s\r\nContent-Length: %d\r\n\r\n"
            .formatted(method, target, token, bytes.length);
    try (RawClient client = client()) {
      return client.send(head).send(bytes).answer();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The index of the last command that was applied.
  long index() {
    return store.snapshot().index();
  }

  /// The number of waiting blocking queries.
  int parked() {
    return server.blockingQueries().parked();
  }

  @Override
  public void close() {
    http.close();
    agent.close();
    server.close();
    log.close();
    timers.close();
  }
}
