package org.consulkv.cli.watch;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;

/// Follows the stream of changes of a key prefix or a service. The handler receives lists of
/// events: one group of changes, or the whole state from `reset` to `sync`. After a failure of the
/// connection or the handler, the stream resumes behind the last list that was handled.
///
/// Threading: confined to one thread.
public final class ChangeWatcher {
  private static final String NDJSON = "application/x-ndjson";

  /// Three times the interval of heartbeats.
  private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(90);

  private static final long MAX_RETRY_SECONDS = 30;

  private final Client client;
  private final WatchQuery query;
  private final Watcher.WatchHandler handler;
  private final FailureHandler failures;
  private String lastId = "0";
  private long retrySeconds = 1;

  /// Reports a failure and waits before the next attempt, or ends the watch by throwing.
  public interface FailureHandler {
    /// @param backoff grows with each failure in a row
    void handle(ClientError error, Duration backoff) throws InterruptedException;
  }

  /// @param query of the type `keyprefix` or `service`
  public ChangeWatcher(
      Client client,
      WatchQuery query,
      Watcher.WatchHandler handler,
      RetryDelay delay,
      Watcher.ErrorOutput errors) {
    this(
        client,
        query,
        handler,
        (error, backoff) -> {
          errors.print(
              "[ERR] consul.watch: Watch (type: "
                  + query.type()
                  + ") errored: "
                  + error.text()
                  + ", retry in "
                  + backoff.toSeconds()
                  + "s");
          delay.pause(backoff);
        });
  }

  public ChangeWatcher(
      Client client, WatchQuery query, Watcher.WatchHandler handler, FailureHandler failures) {
    this.client = client;
    this.query = query;
    this.handler = handler;
    this.failures = failures;
  }

  /// Watches until the handler returns false or the thread is interrupted.
  ///
  /// @throws CommandError if the agent has no streams
  public void run() throws InterruptedException {
    while (true) {
      try (Response response =
          query
              .requestChanges(client)
              .header("Accept", NDJSON)
              .header("Last-Event-ID", lastId)
              .send()) {
        requireStream(response);
        response.setReadTimeout(SILENCE_TIMEOUT);
        follow(response);
        return;
      } catch (IOException | JsonError e) {
        retryLater(
            new ClientError(
                "the stream was interrupted"
                    + (e.getMessage() == null ? "" : ": " + e.getMessage())));
      } catch (ClientError e) {
        retryLater(e);
      }
    }
  }

  private static void requireStream(Response response) {
    if (response.status() != 200 && response.status() != 404) {
      throw response.unexpected();
    }
    if (!response.header("Content-Type").equals(NDJSON)) {
      throw new CommandError("The agent does not support streams, which a watch of changes needs");
    }
  }

  private void follow(Response response) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    List<JsonObject> events = new ArrayList<>();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (!(JsonReader.read(line.getBytes(StandardCharsets.UTF_8)) instanceof JsonObject event)) {
        throw new ClientError("malformed event");
      }
      switch (event.text("Type")) {
        case "error" -> throw new ClientError(event.text("Message"));
        case "reset", "put", "delete", "sync" -> events.add(event);
        case "result" ->
            throw new CommandError(
                "The agent does not support streams of these changes; upgrade it");
        case "threshold" -> {
          if (event.isTrue("BelowThreshold")) {
            client.usage().reportBelowThreshold();
          }
        }
        default -> {} // heartbeats, and events of later releases
      }
      if (event.isTrue("Last") || event.text("Type").equals("sync")) {
        if (lastId.equals("0") && events.stream().noneMatch(e -> e.text("Type").equals("put"))) {
          response.recordEmpty();
        }
        if (!handler.handle(Long.toString(event.number("Index")), List.copyOf(events))) {
          return;
        }
        if (handler.hasFailed()) {
          throw new ClientError("the handler failed");
        }
        events.clear();
      }
      if (events.isEmpty()) {
        lastId = event.text("ID");
        retrySeconds = 1;
      }
    }
    throw new ClientError("the stream has ended");
  }

  private void retryLater(ClientError error) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    failures.handle(error, Duration.ofSeconds(retrySeconds));
    retrySeconds = Math.min(2 * retrySeconds, MAX_RETRY_SECONDS);
  }
}
