package org.consulkv.watch;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.retry.RetryDelay;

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

  private final Transport client;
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
      Transport client,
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
          delay.beforeRetry(backoff, error);
        });
  }

  public ChangeWatcher(
      Transport client, WatchQuery query, Watcher.WatchHandler handler, FailureHandler failures) {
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
    response.expect(200, 404);
    if (!response.header("Content-Type").equals(NDJSON)) {
      throw new CommandError("The agent does not support streams, which a watch of changes needs");
    }
  }

  private void follow(Response response) throws IOException, InterruptedException {
    var lines = new Lines(response.body());
    try (WatchResult line = query.newResult();
        WatchResult events = query.newResult()) {
      boolean hasPut = false;
      while (lines.next(line)) {
        JsonObject event = parse(line);
        switch (event.text("Type")) {
          case "error" -> throw new ClientError(event.text("Message"));
          case "reset", "put", "delete", "sync" -> {
            hasPut |= event.text("Type").equals("put");
            events.write(events.length() == 0 ? '[' : ',');
            line.open().transferTo(events);
          }
          case "result" ->
              throw new CommandError(
                  "The agent does not support streams of these changes; upgrade it");
          case "threshold" -> {
            if (event.isTrue("BelowThreshold")) {
              client.recordBelowThreshold();
            }
          }
          default -> {} // heartbeats, and events of later releases
        }
        if (event.isTrue("Last") || event.text("Type").equals("sync")) {
          if (lastId.equals("0") && !hasPut) {
            response.recordEmpty();
          }
          if (!deliver(event.number("Index"), events)) {
            return;
          }
        }
        if (events.length() == 0) {
          lastId = event.text("ID");
          retrySeconds = 1;
        }
      }
    }
    throw new ClientError("the stream has ended");
  }

  /// Returns the fields of an event that control the stream.
  private static JsonObject parse(WatchResult line) throws IOException, InterruptedException {
    var control = new JsonObject();
    WatchResult.inTurn(() -> {
      if (!(line.value() instanceof JsonObject event)) {
        throw new ClientError("malformed event");
      }
      for (String name : List.of("Type", "ID", "Index", "Last", "Message", "BelowThreshold")) {
        JsonObject _ = control.put(name, event.get(name));
      }
    });
    return control;
  }

  /// Completes the list of events, and empties it after the handler has read it.
  private boolean deliver(long index, WatchResult events) throws IOException {
    events.write(events.length() == 0 ? "[]\n" : "]\n");
    boolean continues = handler.handle(Long.toString(index), events);
    if (continues && handler.hasFailed()) {
      throw new ClientError("the handler failed");
    }
    events.clear();
    return continues;
  }

  /// Splits a stream into lines of any length.
  private static final class Lines {
    private final InputStream in;
    private final byte[] buffer = new byte[8192];
    private int start;
    private int limit;

    Lines(InputStream in) {
      this.in = in;
    }

    /// Replaces the content of `line` by the next line, and returns false if there is none.
    boolean next(WatchResult line) throws IOException {
      line.clear();
      while (limit >= 0) {
        int end = start;
        while (end < limit && buffer[end] != '\n') {
          end++;
        }
        line.write(buffer, start, end - start);
        if (end < limit) {
          start = end + 1;
          return true;
        }
        start = 0;
        limit = in.read(buffer);
      }
      return line.length() > 0;
    }
  }

  private void retryLater(ClientError error) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    failures.handle(error, Duration.ofSeconds(retrySeconds));
    retrySeconds = Math.min(2 * retrySeconds, MAX_RETRY_SECONDS);
  }
}
