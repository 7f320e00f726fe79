package org.consulkv.embedded;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.autojoin.AutoJoinExtension;
import org.consulkv.base.text.Quoting;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.cluster.AddressConfig;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.dns.DnsServer;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.environment.process.ServerPort;
import org.consulkv.http.HttpServer;
import org.consulkv.interop.InteropExtension;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.limits.expiry.MissedTime;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.login.LoginExtension;
import org.consulkv.mesh.MeshExtension;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.Clock;
import org.consulkv.ports.CloseWatchdog;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.ports.Timers;
import org.consulkv.runtime.Extension;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.runtime.driver.AgentDrivers;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.catalog.Check;
import org.consulkv.telemetry.log.LogControl;
import org.consulkv.telemetry.log.LogStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// An agent in this JVM, on free ports of the loopback address. It logs through the application's
/// SLF4J provider. Several agents can run at the same time.
///
/// Threading: thread-safe.
public final class EmbeddedAgent implements AutoCloseable {
  /// Another process can take a free port before the agent binds it.
  private static final int BIND_ATTEMPTS = 3;

  /// Longer than the Raft log needs to report that it hangs.
  private static final CloseWatchdog WATCHDOG =
      new CloseWatchdog(
          "the agent",
          Duration.ofSeconds(60),
          () -> 0,
          threads ->
              LoggerFactory.getLogger("agent")
                  .atError()
                  .addKeyValue("threads", threads)
                  .log("timed out waiting for the agent to close"));

  private final RunningAgent agent;
  private final Builder builder;

  /// The configuration with the ports and the node id that this agent got.
  private final List<String> settings;

  /// The number of stop actions that do not belong to HTTP and DNS.
  private final int coreActions;

  /// Stops the components, last one first. Guarded by this object's lock.
  private final Deque<Runnable> stopActions = new ArrayDeque<>();

  /// @param beforeListening runs before clients can connect
  private EmbeddedAgent(List<String> hcl, Builder builder, Consumer<EmbeddedAgent> beforeListening)
      throws IOException {
    this.builder = builder;
    var input =
        new ConfigInput(builder.directory == null, List.of(), Optional.empty(), hcl, List.of());
    LoadedConfig loaded = load(input);
    loaded.warnings().forEach(LoggerFactory.getLogger("agent")::warn);
    RandomSource random = new SystemRandomSource();
    try {
      AgentIdentity identity = AgentIdentity.acquire(loaded.config(), random);
      stopActions.push(identity::close);
      settings =
          Stream.concat(hcl.stream(), Stream.of("node_id = \"" + identity.nodeId() + "\""))
              .toList();
      Clock clock = builder.time == null ? new SystemClock() : builder.time;
      Timers timers = builder.time == null ? startTimers() : builder.time;
      // A test that moves the time expects its TTLs to expire exactly.
      ExpiryGuard expiry = builder.time == null ? new MissedTime(clock, timers) : ExpiryGuard.NONE;
      agent =
          RunningAgent.startEmbedded(
              loaded,
              new AgentDependencies(
                  identity,
                  new ApplicationLog(),
                  () -> load(input),
                  clock,
                  timers,
                  random,
                  ProcessResources.system().withExpiry(expiry),
                  builder.reachable,
                  CompletableFuture.completedStage(null)),
              extensions(),
              AgentDrivers.SYSTEM);
      stopActions.push(agent::close);
      builder.registries.forEach(agent.metrics()::exportTo);
      coreActions = stopActions.size();
      beforeListening.accept(this);
      HttpServer http = HttpServer.start(agent);
      stopActions.push(http::close);
      agent.onReload(http::prepare);
      stopActions.push(DnsServer.start(agent, clock, random)::close);
      agent.awaitStart();
    } catch (IOException | RuntimeException | Error e) {
      close();
      throw e;
    }
    var _ = agent.ended().thenRunAsync(this::closeEnded, Thread::startVirtualThread);
  }

  /// Since 4.2.20, Netty adds a listener to the JDK's flight recorder, which would keep our class
  /// loader reachable after the last agent is closed. Netty reads the property that prevents this
  /// only once, so it is removed again. An application that has set it, or has already used the
  /// same Netty, keeps its events.
  private static synchronized void initializeNettyWithoutJfr() {
    String property = "io.netty.jfr.enabled";
    if (System.getProperties().putIfAbsent(property, "false") != null) {
      return;
    }
    try {
      var _ = Class.forName("io.netty.util.internal.PlatformDependent");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("netty-common is missing from the class path", e);
    } finally {
      System.clearProperty(property);
    }
  }

  /// Starts a server that keeps its data in memory, like `consul agent -dev`, and waits until it is
  /// ready.
  public static EmbeddedAgent start() {
    return builder().start();
  }

  /// Returns a builder for an agent with a data directory or other settings.
  public static Builder builder() {
    return new Builder();
  }

  /// The address of the HTTP API, such as `http://127.0.0.1:23456`; that of HTTPS if HTTP is
  /// disabled.
  ///
  /// @throws IllegalStateException if the API has no TCP port
  public URI address() {
    AddressConfig addresses = agent.config().addresses();
    return uri("http", addresses.http())
        .or(() -> uri("https", addresses.https()))
        .orElseThrow(() -> new IllegalStateException("the HTTP API has no TCP port"));
  }

  /// The port of the DNS server, for UDP and TCP.
  public int dnsPort() {
    return agent.config().ports().dns();
  }

  /// The address that other agents can join, as `host:port`.
  public String joinAddress() {
    return AddressFormat.hostPort(
        agent.config().addresses().advertise(), agent.config().ports().serfLan());
  }

  /// Stops the agent without leaving its cluster, and releases its ports and its data directory.
  /// Repeated calls have no effect.
  ///
  /// @throws IllegalStateException if the Raft log does not close within 20 s, or another part
  ///   within 60 s; the directory then stays in use
  @Override
  public synchronized void close() {
    Runnable stop = stopActions.poll();
    if (stop != null) {
      try {
        WATCHDOG.run(stop);
      } finally {
        close();
      }
    }
  }

  /// Closes an agent that has ended by itself. The application's call of [#close] gets the error.
  private synchronized void closeEnded() {
    try {
      close();
    } catch (RuntimeException e) {
      stopActions.push(() -> {
        throw e;
      });
    }
  }

  /// Stops only HTTP and DNS, so that no client can write any more.
  synchronized void closeListeners() {
    while (stopActions.size() > coreActions) {
      stopActions.pop().run();
    }
  }

  /// Starts the successor of this closed agent, with the same ports and identity.
  EmbeddedAgent startAgain(Consumer<EmbeddedAgent> beforeListening) {
    try {
      return new EmbeddedAgent(settings, builder, beforeListening);
    } catch (IOException | AgentException e) {
      throw new IllegalStateException("cannot restart the agent: " + e.getMessage(), e);
    }
  }

  RunningAgent running() {
    return agent;
  }

  Server server() {
    return agent.server().orElseThrow();
  }

  /// Waits until this server is in the catalog with its health check, which sessions need, and with
  /// its configured services.
  void awaitReady() {
    String name = agent.config().node().name();
    Polling.until(
        "the registration of node " + name,
        () -> {
          if (agent.ended().isDone()) {
            throw new IllegalStateException("the agent stopped during its start; see its log");
          }
          return server().leader().isPresent() && isRegistered(name);
        });
    agent.syncCatalog();
    awaitCatalogSync();
  }

  /// A follower can know its leader before it has the cluster's data, and refuses reads until then.
  private boolean isRegistered(String node) {
    var read = new SyncReads.View(node);
    var view = server().gateway().read(Envelope.ofSystem(), read, QueryOptions.STALE);
    var checks = view.thenApply(it -> it.value().checks());
    return UnusableStateException.orElse(checks, () -> completedFuture(List.of())).join().stream()
        .anyMatch(check -> check.id().equals(Check.SERF_HEALTH));
  }

  void awaitCatalogSync() {
    Polling.until("local services to reach the catalog", () -> !agent.isSyncingCatalog());
  }

  private Timers startTimers() {
    SystemTimers timers = new SystemTimers();
    stopActions.push(timers::close);
    return timers;
  }

  private static Optional<URI> uri(String scheme, List<ListenAddress> addresses) {
    return addresses.stream()
        .filter(ListenAddress.Tcp.class::isInstance)
        .findFirst()
        .map(address -> URI.create(scheme + "://" + address));
  }

  private static List<Extension> extensions() {
    return List.of(
        new MeshExtension(), new AutoJoinExtension(), new LoginExtension(), new InteropExtension());
  }

  private static LoadedConfig load(ConfigInput input) {
    LoadedConfig loaded = ConfigLoader.load(input);
    AgentConfig config = loaded.config();
    extensions().forEach(extension -> extension.check(config));
    refuse("watches", !config.watches().isEmpty());
    refuse("consul_clients", config.consulClients().enabled());
    refuse("pid_file", config.process().pidFile().isPresent());
    refuse("auto_reload_config", config.process().autoReload());
    refuse("log_file", !config.log().file().isEmpty());
    refuse("log_json", config.log().json());
    refuse("log_level", config.log().level() != LogLevel.INFO);
    refuse("enable_syslog", config.log().syslog());
    // It is an optional dependency, because frameworks start every registry on the class path.
    String otlp = "META-INF/micrometer-registry-otlp.properties";
    if (!config.telemetry().otlp().endpoint().isEmpty()
        && EmbeddedAgent.class.getClassLoader().getResource(otlp) == null) {
      throw new ConfigException("telemetry needs io.micrometer:micrometer-registry-otlp");
    }
    return loaded;
  }

  private static void refuse(String key, boolean isSet) {
    if (isSet) {
      throw new ConfigException(key + " is not available in an embedded agent");
    }
  }

  /// The settings of an agent.
  ///
  /// Threading: confined to one thread.
  public static final class Builder {
    private final List<String> fragments = new ArrayList<>();
    private final List<MeterRegistry> registries = new ArrayList<>();
    private @Nullable Path directory;
    private @Nullable MovableTime time;
    private Predicate<InetSocketAddress> reachable = _ -> true;

    private Builder() {}

    /// Stores the data in this directory, which is created if necessary. A later agent with the
    /// same directory continues with the data.
    public Builder dataDirectory(Path directory) {
      this.directory = directory.toAbsolutePath();
      return this;
    }

    /// Adds configuration in HCL, like the flag `-hcl`. Later settings override earlier ones and
    /// the free ports.
    public Builder config(String hcl) {
      fragments.add(hcl);
      return this;
    }

    /// Also records the agent's metrics in this registry, under names such as `consul.kvs.apply`.
    /// Counters follow within a second, and gauges within ten. The agent removes its gauges when it
    /// stops, and never closes the registry.
    ///
    /// Agents that share a registry need different values of `telemetry.metrics_prefix`.
    public Builder meterRegistry(MeterRegistry registry) {
      registries.add(registry);
      return this;
    }

    Builder controlledBy(MovableTime time, Predicate<InetSocketAddress> reachable) {
      this.time = time;
      this.reachable = reachable;
      return this;
    }

    /// Starts the agent. If it is a server that needs no others, this waits until it is ready.
    ///
    /// @throws IllegalArgumentException if the configuration is invalid
    /// @throws IllegalStateException if the agent cannot start, for example because its data
    ///   directory is in use, or a library is missing or too old
    public EmbeddedAgent start() {
      RequiredLibraries.check(EmbeddedAgent.class.getClassLoader());
      try {
        initializeNettyWithoutJfr();
        return startAndAwait();
      } catch (RuntimeException | LinkageError e) {
        RequiredLibraries.explainLinkageError(e);
        throw e;
      }
    }

    private EmbeddedAgent startAndAwait() {
      EmbeddedAgent started = bind();
      try {
        if (started.agent.config().role().canBootstrapAlone()) {
          started.awaitReady();
        }
        return started;
      } catch (RuntimeException | Error e) {
        started.close();
        throw e;
      }
    }

    private EmbeddedAgent bind() {
      HttpServer.prepare();
      for (int attempt = 1; ; attempt++) {
        try {
          return new EmbeddedAgent(hcl(), this, _ -> {});
        } catch (ConfigException e) {
          throw new IllegalArgumentException(e.getMessage(), e);
        } catch (IOException | AgentException e) {
          if (attempt == BIND_ATTEMPTS || !ServerPort.isInUse(e)) {
            throw new IllegalStateException("cannot start the agent: " + e.getMessage(), e);
          }
        }
      }
    }

    private List<String> hcl() throws IOException {
      List<String> all = new ArrayList<>();
      StringBuilder defaults =
          new StringBuilder(
"""
node_name = "embedded"
bind_addr = "127.0.0.1"
log_level = "info"
""");
      if (directory != null) {
        defaults
            .append("server = true bootstrap = true data_dir = ")
            .append(Quoting.json(directory.toString()));
      }
      defaults.append("\nports {");
      for (String port : List.of("http", "dns", "serf_lan", "serf_wan", "server")) {
        defaults.append(' ').append(port).append(" = ").append(LoopbackPorts.next());
      }
      all.add(defaults.append(" }").toString());
      all.addAll(fragments);
      return all;
    }
  }

  /// The log belongs to the application, so the agent can neither read it nor set its level.
  private static final class ApplicationLog implements LogControl {
    private static final String NOTICE = "An embedded agent writes to the log of its application";

    /// Does nothing: the level never changes, because `log_level` is refused.
    @Override
    public void setLevel(LogLevel newLevel) {}

    @Override
    public LogStream.Subscription subscribe(LogLevel level, boolean json, LogStream.Sink sink) {
      sink.offer((json ? "{\"@message\":" + Quoting.json(NOTICE) + "}" : NOTICE) + "\n");
      return () -> {};
    }
  }
}
