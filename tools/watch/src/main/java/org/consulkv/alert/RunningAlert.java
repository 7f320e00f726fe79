package org.consulkv.alert;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.watch.ActivityText;
import org.consulkv.watch.ActivityWatcher;
import org.consulkv.watch.HttpHandler;
import org.consulkv.watch.Watcher;
import org.consulkv.watch.Watcher.WatchHandler;
import org.jspecify.annotations.Nullable;

/// Runs an [AlertWatch] in an agent: its threads, its handler and its heartbeat.
///
/// Threading: thread-safe. The threads are virtual, so that an interrupt ends a read of a socket.
public final class RunningAlert implements AlertWatch.Host, AutoCloseable {
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(10);

  /// For the release of the lock, which otherwise expires.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  private final AlertWatch.Settings settings;
  private final ClientClock clock;
  private final Receiver receiver;
  private final Agent agent;
  private final AlertWatch watch;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isSendingHeartbeat = new AtomicBoolean();
  private final Optional<Path> marker;
  private volatile boolean hasSeenPosition;

  /// @param handlers creates a handler that reports its errors to the given output
  /// @param forChat as for [ActivityText#handlerInput]
  /// @param heartbeats creates a request to the dead man's switch; null if there is none
  public record Receiver(
      Function<Watcher.ErrorOutput, WatchHandler> handlers,
      boolean forChat,
      @Nullable Supplier<Request> heartbeats) {}

  /// What only the agent can do.
  public interface Agent {
    /// See [AlertWatch.Host#readsNothing].
    boolean readsNothing();

    void warn(String message, String error);

    void error(String message, RuntimeException cause);
  }

  /// @param marker exists once this agent has seen a position, to distinguish a lost one from the
  ///   first start
  /// @throws ClientError if the URL of the handler is malformed
  public RunningAlert(
      AlertWatch.Settings settings,
      Transport transport,
      Receiver receiver,
      Optional<Path> marker,
      Agent agent) {
    this.settings = settings;
    this.receiver = receiver;
    this.marker = marker;
    this.agent = agent;
    var _ = receiver.handlers().apply(_ -> {});
    clock = transport.clock();
    hasSeenPosition = marker.filter(Files::exists).isPresent();
    watch = new AlertWatch(settings, transport, this);
  }

  public void start() {
    for (AlertWatch.Loop loop : watch.loops()) {
      threads.add(Thread.ofVirtual().name("shared-watch").start(() -> repeat(loop)));
    }
  }

  public AlertWatch.Status status() {
    return watch.status();
  }

  /// A loop that fails unexpectedly starts again, because its end would go unnoticed.
  private void repeat(AlertWatch.Loop loop) {
    try {
      while (true) {
        try {
          loop.run();
        } catch (RuntimeException e) {
          agent.error("a shared watch has failed unexpectedly, and starts again", e);
          clock.pause(HEARTBEAT_TIMEOUT);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the agent is stopping or reloaded its watches
    }
  }

  @Override
  public void deliver(List<JsonObject> rows, String index) {
    var error = new AtomicReference<>("the handler was interrupted");
    WatchHandler handler = receiver.handlers().apply(error::set);
    try {
      if (!ActivityWatcher.handle(
              handler, index, ActivityText.handlerInput(rows, receiver.forChat()))
          || handler.hasFailed()) {
        throw new ClientError(
            Objects.requireNonNull(error.get()).replace(HttpHandler.LOG_PREFIX, ""));
      }
    } catch (IOException e) {
      throw new ClientError("failed to prepare the handler's input: " + FileErrors.describe(e));
    }
  }

  private void heartbeatFailed(String error) {
    warn(
        "failed to send the heartbeat of a shared watch",
        error.replace(HttpHandler.LOG_PREFIX, ""));
  }

  @Override
  public void heartbeat() {
    Supplier<Request> requests = receiver.heartbeats();
    if (requests != null && !isSendingHeartbeat.getAndSet(true)) {
      Thread.startVirtualThread(() -> {
        try {
          sendHeartbeat(requests);
        } finally {
          isSendingHeartbeat.set(false);
        }
      });
    }
  }

  private void sendHeartbeat(Supplier<Request> requests) {
    var handler = new HttpHandler(requests, Map.of(), HEARTBEAT_TIMEOUT, this::heartbeatFailed);
    JsonObject body = new JsonObject().put("Watch", settings.name()).put("Node", settings.node());
    try {
      var _ = ActivityWatcher.handle(handler, "0", JsonWriter.compact(body));
    } catch (IOException e) {
      heartbeatFailed(FileErrors.describe(e));
    }
  }

  @Override
  public boolean readsNothing() {
    return agent.readsNothing();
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
    agent.warn(message, error);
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
