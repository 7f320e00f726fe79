package org.consulkv.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.protocol.watch.WatchLoop;

/// Repeats a blocking query, and calls a handler whenever the response has changed. If the handler
/// asks for a retry, the watch pauses, reads again, and passes on the latest response.
///
/// Threading: confined to one thread. [#run] returns when the handler ends the watch or the thread
/// is interrupted.
public final class Watcher {
  private static final long RETRY_SECONDS = 5;
  private static final long MAX_RETRY_SECONDS = 180;
  private static final long MAX_RESEND_SECONDS = 30;

  private final Transport client;
  private final WatchQuery query;
  private final WatchHandler handler;
  private final QueryCursor cursor;

  /// The index or the hash of the last response; empty after a failure.
  private String position = "";

  /// The digest of the last value that the handler has received; empty if it needs one.
  private byte[] last = {};

  private boolean started;

  /// The calls of the handler in a row after which it has asked for a retry.
  private int failedCalls;

  /// Receives an error message for each failed attempt.
  public interface ErrorOutput {
    void print(String line);
  }

  public Watcher(Transport client, WatchQuery query, WatchHandler handler) {
    this.client = client;
    this.query = query;
    this.handler = handler;
    cursor = query.newCursor();
  }

  /// Watches until the handler returns false.
  public void run(ClientClock clock, ErrorOutput errors) throws InterruptedException {
    WatchLoop.Recovery recovery =
        (error, failures, _) -> {
          position = "";
          cursor.reset();
          long seconds = Math.min(RETRY_SECONDS * failures * failures, MAX_RETRY_SECONDS);
          errors.print(errorLine(query.spec().type(), error, "retry in " + seconds + "s"));
          return Duration.ofSeconds(seconds);
        };
    new WatchLoop(clock, recovery).run(() -> poll(clock));
  }

  static String errorLine(String type, ClientError error, String plan) {
    return "[ERR] consul.watch: Watch (type: " + type + ") errored: " + error.text() + ", " + plan;
  }

  private boolean poll(ClientClock clock) throws IOException, InterruptedException {
    String previous = position;
    try (WatchResult result = query.newResult()) {
      try (Response response = cursor.send(query.request(client), BlockingQuery.AGENT_DEFAULT)) {
        position = cursor.positionOf(response);
        query.receive(response, result);
      }
      boolean isFirst = !query.isEvents() && last.length == 0;
      if (!isFirst
          && !(query.isEvents() ? selectUnseen(result, previous) : recordIfChanged(result))) {
        return true;
      }
      cursor.resultChanged();
      boolean continues = handler.handle(position, result);
      Optional<Duration> retry = continues ? handler.retryAfter() : Optional.empty();
      if (retry.isPresent()) {
        prepareRetry(previous, retry.get(), clock);
        return true;
      }
      failedCalls = 0;
      if (isFirst && continues) {
        last = result.digest(); // only now, because loading SHA-256 delays a command
      }
      return continues;
    }
  }

  /// Pauses, and lets the next poll answer at once with all that is new since `previous`.
  private void prepareRetry(String previous, Duration asked, ClientClock clock)
      throws InterruptedException {
    position = previous;
    last = new byte[0];
    cursor.reset();
    Duration backoff =
        Retries.jittered(clock, WatchLoop.doubling(++failedCalls, MAX_RESEND_SECONDS));
    clock.pause(asked.compareTo(backoff) > 0 ? asked : backoff);
  }

  /// Compares also if the index is unchanged, which has another result in another cluster.
  private boolean recordIfChanged(WatchResult result) throws IOException {
    byte[] before = last;
    last = result.digest();
    return !Arrays.equals(before, last);
  }

  /// Removes the events that the handler has seen, and returns whether to call it. An agent keeps
  /// only 256 events, each of which fits into a packet.
  private boolean selectUnseen(WatchResult result, String previous) throws IOException {
    if (position.equals(previous) && !previous.isEmpty()) {
      return false;
    }
    List<JsonObject> unseen = new ArrayList<>();
    for (JsonObject event : JsonObject.objectsOf(JsonReader.read(result.open().readAllBytes()))) {
      unseen.add(event);
      if (indexOf(event.text("ID")).equals(previous)) {
        unseen.clear();
      }
    }
    result.clear();
    result.write(JsonWriter.compact(unseen) + "\n");
    boolean first = !started;
    started = true;
    return first || !unseen.isEmpty();
  }

  /// Returns the index of a response whose last event has this id.
  private static String indexOf(String id) {
    try {
      UUID uuid = UUID.fromString(id);
      return Long.toUnsignedString(uuid.getMostSignificantBits() ^ uuid.getLeastSignificantBits());
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  /// Called for each change, one at a time.
  public interface WatchHandler {
    /// @param cursor the index of the response, or its hash for hash-based blocking queries
    /// @param result one line of JSON; valid until this method returns
    /// @return whether to continue the watch
    boolean handle(String cursor, WatchResult result);

    /// Whether the last call failed to pass its value on.
    default boolean hasFailed() {
      return false;
    }

    /// The least pause before the last call is repeated; empty if it should not be.
    default Optional<Duration> retryAfter() {
      return Optional.empty();
    }
  }
}
