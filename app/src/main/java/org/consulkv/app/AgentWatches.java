package org.consulkv.app;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consulkv.alert.AlertWatch;
import org.consulkv.alert.RunningAlert;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.base.file.TextFiles;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.Token;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.api.WatchConfig;
import org.consulkv.config.api.WatchConfig.Handler;
import org.consulkv.config.security.TlsConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.net.AddressFormat;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.AlertDelivery;
import org.consulkv.runtime.diagnostics.WatchProbe;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.watch.ActivityWatcher;
import org.consulkv.watch.ChangeWatcher;
import org.consulkv.watch.HttpHandler;
import org.consulkv.watch.ScriptHandler;
import org.consulkv.watch.WatchQuery;
import org.consulkv.watch.WatchSpec;
import org.consulkv.watch.Watcher;
import org.consulkv.watch.Watcher.WatchHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the `watches` of the configuration. Each one is a client of the agent's HTTP API, like
/// `consul watch`.
///
/// Threading: thread-safe; a lock guards the lists of running watches. Each watch has a virtual
/// thread that waits for responses and runs the handler.
final class AgentWatches implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// A program that hangs would keep the lock of a shared watch, and stop all alerts.
  private static final Duration SHARED_SCRIPT_TIMEOUT = Duration.ofSeconds(30);

  private static final int MAX_LABEL_CHARS = 200;

  /// The watches that a reload starts again: those of all types but `activity`.
  private final List<Thread> running = new ArrayList<>();

  private final List<ActivityWatch> activityWatches = new ArrayList<>();

  /// Each list is replaced as a whole, because metrics and `consul doctor` read it without the
  /// lock.
  private volatile List<ConfiguredAlert> sharedWatches = List.of();

  /// The activity watches that are not shared, or could not be started.
  private volatile List<WatchProbe.Watch> otherWatches = List.of();

  private final RunningAgent agent;

  AgentWatches(RunningAgent agent) {
    this.agent = agent;
    agent.watchProbe().monitor(this::describe);
    agent.metrics().gauges(this::measure);
  }

  private List<WatchProbe.Watch> describe() {
    List<WatchProbe.Watch> all = new ArrayList<>();
    for (ConfiguredAlert alert : sharedWatches) {
      AlertWatch.Status status = alert.status();
      var delivery =
          new AlertDelivery(
              status.sender(),
              status.lag(agent.clock().now()).toMillis(),
              status.lastError(),
              status.errorTime(),
              status.isFailing(),
              alert.heartbeatError());
      all.add(new WatchProbe.Watch(alert.name, alert.watch.config, alert.watch.token, delivery));
    }
    all.addAll(otherWatches);
    return all;
  }

  private void measure(Metrics.GaugeValues gauges) {
    for (ConfiguredAlert alert : sharedWatches) {
      AlertWatch.Status status = alert.status();
      String name = alert.name;
      gauges.add(GaugeMetric.WATCH_SENDER, status.isSender() ? 1 : 0, name);
      gauges.add(GaugeMetric.WATCH_LAG, (double) status.lag(agent.clock().now()).toSeconds(), name);
      gauges.add(
          GaugeMetric.WATCH_FAILING,
          status.isFailing() ? 1 : 0,
          name,
          Quoting.abbreviate(status.lastError(), MAX_LABEL_CHARS));
    }
  }

  /// Reads the token files of a configuration's watches.
  ///
  /// @return replaces the running watches with those of the configuration
  /// @throws AgentException if a file cannot be read
  Runnable prepare(AgentConfig config) {
    List<Prepared> watches =
        config.watches().stream().map(it -> new Prepared(it, token(it), config)).toList();
    return () -> replace(config, watches);
  }

  private static String token(WatchConfig watch) {
    try {
      String stored =
          watch.tokenFile().isEmpty() ? "" : TextFiles.read(Path.of(watch.tokenFile())).strip();
      return stored.isEmpty() ? watch.token() : stored;
    } catch (IOException e) {
      throw new AgentException(
          "cannot read token_file " + watch.tokenFile() + " of a watch: " + FileErrors.describe(e),
          e);
    }
  }

  /// A watch with the content of its token file.
  private record Prepared(WatchConfig config, String token, AgentConfig agentConfig) {
    /// Does not verify the certificate of the HTTPS listener: this process owns that socket, and
    /// the certificate need not name its address.
    Client client() {
      TlsConfig https = agentConfig.https();
      return new Client(
          new ClientConfig(
              address(agentConfig).orElseThrow(),
              Token.of(token),
              "",
              false,
              false,
              "",
              "",
              https.certFile(),
              https.keyFile(),
              "",
              config.datacenter(),
              "",
              "",
              config.stale(),
              Map.of())); // no proxy between an agent and itself
    }
  }

  private synchronized void replace(AgentConfig config, List<Prepared> watches) {
    if (address(config).isEmpty()) {
      close();
      if (!watches.isEmpty()) {
        LOG.error("watches need an HTTP or HTTPS address, and this agent has none");
      }
      return;
    }
    stopRestartable();
    List<Prepared> ofActivity = new ArrayList<>();
    List<Prepared> shared = new ArrayList<>();
    List<WatchProbe.Watch> described = new ArrayList<>();
    for (Prepared watch : watches) {
      if (watch.config.isShared()) {
        shared.add(watch);
      } else if (watch.config.type().equals(ActivityWatcher.TYPE)) {
        ofActivity.add(watch);
        String name = "watches[" + config.watches().indexOf(watch.config) + "]";
        described.add(new WatchProbe.Watch(name, watch.config, watch.token, null));
      } else {
        running.add(start(watch.config, () -> run(watch.config, watch.client(), config)));
      }
    }
    replaceActivityWatches(ofActivity);
    described.addAll(replaceSharedWatches(shared));
    otherWatches = List.copyOf(described);
  }

  /// An unchanged watch keeps running. A changed one starts again from the position in the store.
  ///
  /// @return the watches that could not be started
  private List<WatchProbe.Watch> replaceSharedWatches(List<Prepared> watches) {
    List<ConfiguredAlert> next = new ArrayList<>();
    List<WatchProbe.Watch> failed = new ArrayList<>();
    for (ConfiguredAlert former : sharedWatches) {
      if (watches.stream().anyMatch(former::runs)) {
        next.add(former);
      } else {
        former.close();
      }
    }
    for (Prepared watch : watches) {
      try {
        if (next.stream().noneMatch(it -> it.watch.config.equals(watch.config))) {
          next.add(startShared(watch));
        }
      } catch (ClientError e) {
        logInvalidHandler(e);
        failed.add(new WatchProbe.Watch(watch.config.sharing().name(), watch.config, "", null));
      }
    }
    sharedWatches = List.copyOf(next);
    return failed;
  }

  /// @throws ClientError if a URL is malformed
  private ConfiguredAlert startShared(Prepared watch) {
    WatchConfig config = watch.config;
    String name = config.sharing().name();
    String url = config.sharing().heartbeatUrl();
    boolean verifies = !(config.handler() instanceof Handler.Http http && http.tlsSkipVerify());
    var heartbeats = url.isEmpty() ? null : Client.requestsTo(url, "POST", verifies);
    var _ = handler(config, LOG::warn);
    var settings =
        new AlertWatch.Settings(
            name,
            agent.config().node().name(),
            ActivityWatcher.query(spec(config)),
            config.sharing().heartbeatInterval());
    Optional<Path> markers = agent.config().process().dataDir().map(it -> it.resolve("watches"));
    Optional<Path> marker = markers.map(it -> it.resolve(name + "." + config.datacenter()));
    var started = new ConfiguredAlert(watch, settings, heartbeats, marker);
    LOG.atInfo().addKeyValue("name", name).log("shared watch started");
    started.start();
    return started;
  }

  private final class ConfiguredAlert extends RunningAlert {
    final Prepared watch;
    final String name;

    ConfiguredAlert(
        Prepared watch,
        AlertWatch.Settings settings,
        @Nullable Supplier<Request> heartbeats,
        Optional<Path> marker) {
      super(settings, watch.client(), heartbeats, marker);
      this.watch = watch;
      name = settings.name();
    }

    boolean runs(Prepared other) {
      return watch.config.equals(other.config) && watch.token.equals(other.token);
    }

    @Override
    protected WatchHandler handler(Watcher.ErrorOutput errors) {
      return AgentWatches.handler(watch.config, errors);
    }

    @Override
    protected boolean isForChat() {
      return AgentWatches.isForChat(watch.config);
    }

    @Override
    public boolean readsNothing() {
      return agent.watchProbe().readsNothing(watch.config, watch.token).join();
    }

    @Override
    public void warn(String message, String error) {
      LOG.atWarn().addKeyValue("name", name).addKeyValue("error", error).log(message);
    }

    @Override
    protected void error(String message, RuntimeException cause) {
      LOG.error(message, cause);
    }
  }

  private static boolean isForChat(WatchConfig watch) {
    return watch.handler() instanceof Handler.Http http && http.forChat();
  }

  /// Continues each watch whose selection has not changed, so that a reload neither loses nor
  /// repeats a row. One with a corrected handler gets the rows that the former has refused.
  private void replaceActivityWatches(List<Prepared> watches) {
    List<ActivityWatch> former = new ArrayList<>(activityWatches);
    activityWatches.clear();
    List<Prepared> unmatched = new ArrayList<>(watches);
    for (boolean needsSameHandler : List.of(true, false)) {
      for (Prepared watch : List.copyOf(unmatched)) {
        former.stream()
            .filter(it -> it.selectsAs(watch.config))
            .filter(it -> !needsSameHandler || it.config.handler().equals(watch.config.handler()))
            .findFirst()
            .ifPresent(it -> {
              former.remove(it);
              unmatched.remove(watch);
              keep(watch.config, watch.client(), it);
            });
      }
    }
    former.forEach(it -> it.thread.interrupt());
    unmatched.forEach(watch -> keep(watch.config, watch.client(), null));
  }

  /// @param former the watch to continue; null to start one
  private void keep(WatchConfig watch, Client client, @Nullable ActivityWatch former) {
    ActivityWatcher.Ends ends;
    try {
      ends = new ActivityWatcher.Ends(client, handler(watch, LOG::warn), isForChat(watch));
    } catch (ClientError e) {
      logInvalidHandler(e);
      if (former != null) {
        former.thread.interrupt();
      }
      return;
    }
    if (former != null) {
      former.ends.set(ends);
      activityWatches.add(new ActivityWatch(watch, former.ends, former.thread));
      return;
    }
    var current = new AtomicReference<>(ends);
    var watcher =
        new ActivityWatcher(
            spec(watch),
            () -> Objects.requireNonNull(current.get()),
            SystemClock.INSTANCE,
            LOG::warn);
    Thread thread = start(watch, () -> watcher.run(() -> logStart(client)));
    activityWatches.add(new ActivityWatch(watch, current, thread));
  }

  private static void logStart(Client client) {
    LOG.info("watch of the activity log started");
    if (client.usage().hasHiddenResults()) {
      LOG.warn(
          "ACLs hide rows from the watch of the activity log; give it a token that may read what it"
              + " should report");
    }
  }

  private record ActivityWatch(
      WatchConfig config, AtomicReference<ActivityWatcher.Ends> ends, Thread thread) {
    boolean selectsAs(WatchConfig other) {
      return spec(config).equals(spec(other)) && config.datacenter().equals(other.datacenter());
    }
  }

  private static Thread start(WatchConfig watch, AlertWatch.Loop loop) {
    return Thread.ofVirtual()
        .name("watch-" + watch.type())
        .start(() -> {
          try {
            loop.run();
          } catch (ClientError e) {
            logInvalidHandler(e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the agent is stopping or reloaded its watches
          }
        });
  }

  private static void logInvalidHandler(ClientError error) {
    LOG.atError().addKeyValue("error", error.text()).log("invalid URL of a watch handler");
  }

  private static void run(WatchConfig watch, Client client, AgentConfig config)
      throws InterruptedException {
    WatchQuery query =
        WatchQuery.of(spec(watch))
            .storingIn(config.process().dataDir().orElseGet(TemporaryFile::directory));
    if (watch.changes()) {
      new ChangeWatcher(client, query, handler(watch, LOG::warn))
          .run(SystemClock.INSTANCE, LOG::warn);
    } else {
      new Watcher(client, query, handler(watch, LOG::warn)).run(SystemClock.INSTANCE, LOG::warn);
    }
  }

  private static WatchSpec spec(WatchConfig watch) {
    return new WatchSpec(
        watch.type(),
        watch.key(),
        watch.prefix(),
        watch.service(),
        watch.serviceId(),
        watch.tags(),
        watch.passingOnly(),
        watch.state(),
        watch.name(),
        watch.filter(),
        watch.node(),
        watch.failuresOnly(),
        watch.recoveries());
  }

  private static WatchHandler handler(WatchConfig watch, Watcher.ErrorOutput errors) {
    return switch (watch.handler()) {
      case Handler.Script script ->
          new ScriptHandler(
              script.command(),
              System.getenv(),
              errors,
              output ->
                  LOG.atDebug()
                      .addKeyValue("watch_type", watch.type())
                      .addKeyValue("output", output)
                      .log("watch handler output"),
              watch.isShared() ? SHARED_SCRIPT_TIMEOUT : Duration.ZERO);
      case Handler.Http http ->
          new HttpHandler(
              Client.requestsTo(http.path(), http.method(), !http.tlsSkipVerify()),
              http.headers(),
              http.timeout(),
              errors);
    };
  }

  /// Address of the agent's HTTP API for a local client.
  private static Optional<String> address(AgentConfig config) {
    return config.addresses().http().stream()
        .findFirst()
        .map(AgentWatches::reachable)
        .or(() ->
            config.addresses().https().stream()
                .filter(ListenAddress.Tcp.class::isInstance)
                .findFirst()
                .map(address -> "https://" + reachable(address)));
  }

  private static String reachable(ListenAddress address) {
    return switch (address) {
      case ListenAddress.Unix unix -> "unix://" + unix.path();
      case ListenAddress.Tcp tcp -> AddressFormat.hostPort(tcp.host(), tcp.port());
    };
  }

  @Override
  public synchronized void close() {
    stopRestartable();
    activityWatches.forEach(it -> it.thread.interrupt());
    activityWatches.clear();
    otherWatches = List.of();
    sharedWatches.forEach(RunningAlert::close);
    sharedWatches = List.of();
  }

  private void stopRestartable() {
    running.forEach(Thread::interrupt);
    running.clear();
  }
}
