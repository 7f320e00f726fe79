package org.consulkv.alert;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.watch.ActivityText;
import org.consulkv.watch.ActivityWatcher;
import org.consulkv.watch.HttpHandler;
import org.consulkv.watch.Outcome;
import org.consulkv.watch.Watcher;
import org.consulkv.watch.Watcher.WatchHandler;
import org.jspecify.annotations.Nullable;

/// Runs an [AlertWatch] in an agent: its threads, its handler and its heartbeat. The agent adds
/// what depends on its configuration and its log.
///
/// Threading: thread-safe. The threads are virtual, so that an interrupt ends a read of a socket.
public abstract class RunningAlert implements AlertWatch.Host, AutoCloseable {
  private static final Duration RESTART_PAUSE = Duration.ofSeconds(10);

  /// For the release of the lock, which otherwise expires.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  private final ClientClock clock;
  private final Optional<DeadMansSwitch> deadMansSwitch;
  private final AlertWatch watch;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final Optional<Path> marker;
  private volatile boolean hasSeenPosition;

  /// @param heartbeats creates a request to the dead man's switch; null if there is none
  /// @param marker exists once this agent has seen a position, to distinguish a lost one from the
  ///   first start
  @SuppressWarnings("this-escape") // the watch calls its host only after the start
  protected RunningAlert(
      AlertWatch.Settings settings,
      Transport transport,
      @Nullable Supplier<Request> heartbeats,
      Optional<Path> marker) {
    deadMansSwitch =
        Optional.ofNullable(heartbeats)
            .map(it ->
                new DeadMansSwitch(it, settings.name(), settings.node(), this::heartbeatFailed));
    this.marker = marker;
    clock = transport.clock();
    hasSeenPosition = marker.filter(Files::exists).isPresent();
    watch = new AlertWatch(settings, transport, this);
  }

  /// Creates a handler that reports its errors to this output.
  protected abstract WatchHandler handler(Watcher.ErrorOutput errors);

  /// As for [ActivityText#handlerInput].
  protected abstract boolean isForChat();

  protected abstract void error(String message, RuntimeException cause);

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
          error("a shared watch has failed unexpectedly, and starts again", e);
          clock.pause(RESTART_PAUSE);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the agent is stopping or reloaded its watches
    }
  }

  @Override
  public Outcome deliver(List<JsonObject> rows, String index) {
    var error = new AtomicReference<>("the handler was interrupted");
    WatchHandler handler = handler(error::set);
    try {
      boolean hasEnded =
          ActivityWatcher.handle(handler, index, ActivityText.handlerInput(rows, isForChat()));
      String text = Objects.requireNonNull(error.get()).replace(HttpHandler.LOG_PREFIX, "");
      return hasEnded
          ? Outcome.of(handler, text, isForChat())
          : Outcome.failed(Outcome.Kind.NO_ANSWER, text);
    } catch (IOException e) {
      return Outcome.failed(
          Outcome.Kind.NO_ANSWER,
          "failed to prepare the handler's input: " + FileErrors.describe(e));
    }
  }

  private void heartbeatFailed(String error) {
    warn("failed to send the heartbeat of a shared watch", error);
  }

  @Override
  public void heartbeat() {
    deadMansSwitch.ifPresent(DeadMansSwitch::feed);
  }

  /// Why the last heartbeat has not counted; empty if it has, or if another agent is the sender.
  public String heartbeatError() {
    return deadMansSwitch.filter(_ -> status().isSender()).map(DeadMansSwitch::error).orElse("");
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
