package org.consulkv.alert;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.file.FileErrors;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.watch.ActivityWatcher;
import org.consulkv.watch.Answer;
import org.consulkv.watch.HttpHandler;

/// Sends the heartbeats of a shared watch, and keeps the error of the last one.
///
/// Threading: thread-safe.
final class DeadMansSwitch {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Healthchecks.io answers a request that it has not counted with status 200, and a body such as
  /// `OK (not found)` or `OK (rate limited)`.
  private static final String NOT_COUNTED = "OK (";

  private final Supplier<Request> requests;
  private final String body;
  private final Consumer<String> warnings;
  private final AtomicBoolean isSending = new AtomicBoolean();
  private volatile String error = "";

  DeadMansSwitch(Supplier<Request> requests, String watch, String node, Consumer<String> warnings) {
    this.requests = requests;
    this.warnings = warnings;
    body = JsonWriter.compact(new JsonObject().put("Watch", watch).put("Node", node));
  }

  /// Empty if the last heartbeat has counted.
  String error() {
    return error;
  }

  /// Does not block, and does nothing while a heartbeat is on its way.
  void feed() {
    if (!isSending.getAndSet(true)) {
      Thread.startVirtualThread(() -> {
        try {
          error = send();
          if (!error.isEmpty()) {
            warnings.accept(error);
          }
        } finally {
          isSending.set(false);
        }
      });
    }
  }

  private String send() {
    var failure = new AtomicReference<>("");
    var handler = new HttpHandler(requests, Map.of(), TIMEOUT, failure::set);
    try {
      var _ = ActivityWatcher.handle(handler, "0", body);
    } catch (IOException e) {
      return FileErrors.describe(e);
    }
    Answer answer = handler.answer();
    if (answer == null) {
      return Objects.requireNonNull(failure.get()).replace(HttpHandler.LOG_PREFIX, "");
    }
    return answer.isAccepted() && !answer.body().startsWith(NOT_COUNTED)
        ? ""
        : "heartbeat_url returned " + answer.describe();
  }
}
