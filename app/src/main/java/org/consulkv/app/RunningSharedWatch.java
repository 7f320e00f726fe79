package org.consulkv.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.alert.AgentApi;
import org.consulkv.alert.AlertWatch;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.client.Client;
import org.consulkv.config.api.WatchConfig;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.retry.RetryDelay;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.watch.ActivityQuery;
import org.consulkv.watch.ActivityText;
import org.consulkv.watch.ActivityWatcher;
import org.consulkv.watch.HttpHandler;
import org.consulkv.watch.Watcher.WatchHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [AlertWatch] in an agent: its threads, its handler and its heartbeat.
///
/// Threading: thread-safe.
final class RunningSharedWatch implements AlertWatch.Host, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(10);

  /// For the release of the lock, which otherwise expires.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  final WatchConfig config;
  final String token;
  private final RunningAgent agent;
  private final Function<Consumer<String>, WatchHandler> handlers;
  private final AlertWatch watch;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isSendingHeartbeat = new AtomicBoolean();

  /// Exists once this agent has seen a position, to distinguish a lost one from the first start.
  private final Optional<Path> marker;

  private volatile boolean hasSeenPosition;

  /// @param handlers creates a handler that reports its errors to the given consumer
  /// @throws ClientError if a URL is malformed
  RunningSharedWatch(
      RunningAgent agent,
      WatchConfig config,
      String token,
      Client client,
      ActivityQuery query,
      Function<Consumer<String>, WatchHandler> handlers) {
    this.agent = agent;
    this.config = config;
    this.token = token;
    this.handlers = handlers;
    var _ = handlers.apply(_ -> {});
    var _ = heartbeatHandler();
    String name = config.sharing().name();
    marker =
        agent
            .config()
            .process()
            .dataDir()
            .map(it -> it.resolve("watches").resolve(name + "." + config.datacenter()));
    hasSeenPosition = marker.filter(Files::exists).isPresent();
    watch =
        new AlertWatch(
            new AlertWatch.Settings(
                name, agent.config().node().name(), query, config.sharing().heartbeatInterval()),
            AgentApi.of(client),
            this);
  }

  void start() {
    LOG.atInfo().addKeyValue("name", config.sharing().name()).log("shared watch started");
    watch.run();
  }

  AlertWatch.Status status() {
    return watch.status();
  }

  @Override
  public long nanos() {
    return agent.clock().nanos();
  }

  @Override
  public Instant now() {
    return agent.clock().now();
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    RetryDelay.REAL.pause(time);
  }

  /// A loop that fails unexpectedly starts again, because its end would go unnoticed.
  @Override
  public void spawn(AlertWatch.Loop loop) {
    threads.add(
        Thread.ofVirtual()
            .name("shared-watch")
            .start(() -> {
              try {
                while (true) {
                  try {
                    loop.run();
                  } catch (RuntimeException e) {
                    LOG.error("a shared watch has failed unexpectedly, and starts again", e);
                    sleep(HEARTBEAT_TIMEOUT);
                  }
                }
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt(); // the agent is stopping or reloaded its watches
              }
            }));
  }

  @Override
  public void deliver(List<JsonObject> rows, String index) {
    var error = new AtomicReference<>("the handler was interrupted");
    WatchHandler handler = handlers.apply(error::set);
    boolean forChat = config.handler() instanceof WatchConfig.Handler.Http http && http.forChat();
    try {
      if (!ActivityWatcher.handle(handler, index, ActivityText.handlerInput(rows, forChat))
          || handler.hasFailed()) {
        throw new ClientError(
            Objects.requireNonNull(error.get()).replace(HttpHandler.LOG_PREFIX, ""));
      }
    } catch (IOException e) {
      throw new ClientError("failed to prepare the handler's input: " + FileErrors.describe(e));
    }
  }

  private Optional<HttpHandler> heartbeatHandler() {
    boolean verifies =
        !(config.handler() instanceof WatchConfig.Handler.Http http && http.tlsSkipVerify());
    return Optional.of(config.sharing().heartbeatUrl())
        .filter(url -> !url.isEmpty())
        .map(url ->
            new HttpHandler(
                Client.requestsTo(url, "POST", verifies),
                Map.of(),
                HEARTBEAT_TIMEOUT,
                this::heartbeatFailed));
  }

  private void heartbeatFailed(String error) {
    warn(
        "failed to send the heartbeat of a shared watch",
        error.replace(HttpHandler.LOG_PREFIX, ""));
  }

  @Override
  public void heartbeat() {
    if (!config.sharing().heartbeatUrl().isEmpty() && !isSendingHeartbeat.getAndSet(true)) {
      Thread.startVirtualThread(() -> {
        try {
          sendHeartbeat();
        } finally {
          isSendingHeartbeat.set(false);
        }
      });
    }
  }

  private void sendHeartbeat() {
    JsonObject body =
        new JsonObject()
            .put("Watch", config.sharing().name())
            .put("Node", agent.config().node().name());
    try {
      var _ =
          ActivityWatcher.handle(heartbeatHandler().orElseThrow(), "0", JsonWriter.compact(body));
    } catch (IOException e) {
      heartbeatFailed(FileErrors.describe(e));
    }
  }

  @Override
  public boolean readsNothing() {
    return agent.watchProbe().readsNothing(config, token).join();
  }

  @Override
  public boolean hasSeenPosition() {
    return hasSeenPosition;
  }

  /// It writes on another thread, because a disk that hangs must not stop alerts.
  @Override
  public void markPositionSeen() {
    if (!hasSeenPosition) {
      hasSeenPosition = true;
      marker.ifPresent(file -> Thread.startVirtualThread(() -> write(file)));
    }
  }

  private void write(Path file) {
    try {
      DurableFiles.write(file, "");
    } catch (IOException e) {
      warn("failed to note that a shared watch has started", FileErrors.describe(e));
    }
  }

  @Override
  public void warn(String message, String error) {
    LOG.atWarn()
        .addKeyValue("name", config.sharing().name())
        .addKeyValue("error", error)
        .log(message);
  }

  /// Hands the lock over, if that is quick.
  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    try {
      // The first thread runs the rounds, and releases the lock.
      Optional<Thread> rounds = threads.stream().findFirst();
      if (rounds.isPresent()) {
        boolean _ = rounds.get().join(STOP_TIMEOUT);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
