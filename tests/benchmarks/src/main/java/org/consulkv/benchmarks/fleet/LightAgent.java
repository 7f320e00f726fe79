package org.consulkv.benchmarks.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.consulkv.cache.view.Demand;
import org.consulkv.cache.view.ViewReads;
import org.consulkv.cache.view.Views;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.runtime.driver.AgentDrivers;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.keyvalue.kv.KvReads;
import org.consulkv.state.kv.Key;
import org.consulkv.telemetry.log.LogControl;
import org.consulkv.telemetry.log.LogStream;
import org.jspecify.annotations.Nullable;

/// A client agent without files, and the applications on its machine: two instances of the service
/// `web` with TTL checks, a blocking query on a key, and a DNS query about `web` every ten seconds.
/// A load balancer also has a blocking query on the health of `web`.
///
/// Threading: thread-safe.
final class LightAgent implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final ServiceSubject WEB = new ServiceSubject("web");
  private static final Demand DNS =
      new Demand(Demand.Level.FOLLOWED, QueryOptions.ANY_AGE, true, Duration.ofSeconds(5));

  private static final String SERVICE =
      """
      services { name = "web" id = "web-%d" port = %d check { ttl = "10m" status = "passing" } }
      """;

  private final String settings;
  private final Timers timers;
  private final LongAdder failures;
  private final RunningAgent agent;
  private final Views views;
  private final Watch<?> key;
  private final @Nullable Watch<?> instances;
  private volatile int port = Fleet.FIRST_PORT;
  private volatile boolean closed;

  /// @param settings the configuration without services, in JSON
  /// @param failures counts the requests of applications that fail
  LightAgent(
      String settings,
      boolean loadBalancer,
      SharedNetwork network,
      Timers timers,
      LongAdder failures) {
    this.settings = settings;
    this.timers = timers;
    this.failures = failures;
    RandomSource random = new SystemRandomSource();
    var identity = new AgentIdentity(random.uuid().toString(), Optional.empty());
    var dependencies =
        new AgentDependencies(
            identity,
            new NoLog(),
            this::load,
            new SystemClock(),
            timers,
            random,
            ProcessResources.system(),
            _ -> true,
            CompletableFuture.completedStage(null));
    agent =
        RunningAgent.startEmbedded(
            load(),
            dependencies,
            List.of(),
            new AgentDrivers(
                network,
                AgentDrivers.SYSTEM.log(),
                AgentDrivers.SYSTEM.probers(),
                AgentDrivers.SYSTEM.workers()));
    views = agent.views();
    var reads = new ViewReads(views, Thread::startVirtualThread, MemoryPlan.PROCESS.openRequests());
    key = new Watch<>(reads, new KvReads.Get(Key.of(Fleet.KEY)), timers, failures);
    instances = loadBalancer ? new Watch<>(reads, new CurrentView<>(WEB), timers, failures) : null;
    timers.after(Duration.ofNanos(random.below(INTERVAL.toNanos())), this::tick);
  }

  private LoadedConfig load() {
    List<String> all =
        List.of(
            settings,
            String.format(Locale.ROOT, SERVICE, 1, port),
            String.format(Locale.ROOT, SERVICE, 2, port));
    return ConfigLoader.load(new ConfigInput(false, List.of(), Optional.empty(), all, List.of()));
  }

  private void tick() {
    if (closed) {
      return;
    }
    agent.registrations().heartbeat("service:web-1", CheckStatus.PASSING, "");
    agent.registrations().heartbeat("service:web-2", CheckStatus.PASSING, "");
    CompletableFuture<?> answer = views.get(WEB, "", "", DNS);
    var _ =
        answer.whenComplete((_, failure) -> {
          if (failure != null && !closed) {
            failures.increment();
          }
        });
    timers.after(INTERVAL, this::tick);
  }

  String name() {
    return agent.config().node().name();
  }

  /// Moves both instances to another port, by reloading the configuration.
  void deploy(int newPort) {
    port = newPort;
    agent.reload();
  }

  boolean hasSeenKey(long index) {
    return key.index() >= index;
  }

  /// True for an agent that does not watch them.
  boolean hasSeenInstances(long index) {
    return instances == null || instances.index() >= index;
  }

  /// Stops without leaving.
  @Override
  public void close() {
    closed = true;
    key.stop();
    if (instances != null) {
      instances.stop();
    }
    agent.close();
  }

  /// The log belongs to the JVM.
  private static final class NoLog implements LogControl {
    @Override
    public void setLevel(LogLevel newLevel) {}

    @Override
    public LogStream.Subscription subscribe(LogLevel level, boolean json, LogStream.Sink sink) {
      return () -> {};
    }
  }
}
