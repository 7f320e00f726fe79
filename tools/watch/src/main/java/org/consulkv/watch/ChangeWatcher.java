package org.consulkv.watch;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.watch.ChangeFeed;

/// Follows the stream of changes of a key prefix or a service. The handler receives lists of
/// events: one group of changes, or the whole state from `reset` to `sync`. After a failure of the
/// connection or the handler, the stream resumes behind the last list that was handled.
///
/// Threading: confined to one thread.
public final class ChangeWatcher {
  private static final long MAX_RETRY_SECONDS = 30;

  private final Transport client;
  private final WatchQuery query;
  private final Watcher.WatchHandler handler;
  private final FailureHandler failures;
  private final ChangeFeed feed = new ChangeFeed(ChangeFeed.DEFAULT_HEARTBEAT);
  private boolean hasDelivered;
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
      ClientClock clock,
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
          clock.pause(Retries.pauseAfter(clock, backoff, error));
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
      try (Response response = feed.resuming(query.requestChanges(client)).send()) {
        follow(response);
        return;
      } catch (ChangeFeed.Unsupported e) {
        throw new CommandError(
            e.hasStreams()
                ? "The agent does not support streams of these changes; upgrade it"
                : "The agent does not support streams, which a watch of changes needs");
      } catch (EOFException e) {
        retryLater(new ClientError("the stream has ended"));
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

  private void follow(Response response) throws IOException, InterruptedException {
    feed.open(response);
    while (true) {
      try (var group = new Events()) {
        OptionalLong index = feed.read(group);
        if (index.isPresent()) {
          if (!hasDelivered && !group.hasPut) {
            response.recordEmpty();
          }
          if (!deliver(index.getAsLong(), group.events)) {
            return;
          }
          hasDelivered = true;
          feed.acknowledge();
        }
      }
      retrySeconds = 1;
    }
  }

  /// Completes the list of events, and returns whether the watch continues.
  private boolean deliver(long index, WatchResult events) throws IOException {
    events.write(events.length() == 0 ? "[]\n" : "]\n");
    boolean continues = handler.handle(Long.toString(index), events);
    if (continues && handler.hasFailed()) {
      throw new ClientError("the handler failed");
    }
    return continues;
  }

  /// A group as a JSON list, which may be larger than the memory.
  private final class Events implements ChangeFeed.Group, Closeable {
    private final WatchResult line = query.newResult();
    private final WatchResult events = query.newResult();
    private boolean hasPut;

    @Override
    public JsonObject parse(InputStream text) throws IOException, InterruptedException {
      line.clear();
      text.transferTo(line);
      var control = new JsonObject();
      WatchResult.inTurn(() -> {
        if (!(line.value() instanceof JsonObject event)) {
          throw new ClientError("malformed event");
        }
        for (String name : List.of("Type", "ID", "Index", "Last", "Message", "BelowThreshold")) {
          JsonObject _ = control.put(name, event.get(name));
        }
      });
      if (control.isTrue("BelowThreshold")) {
        client.recordBelowThreshold();
      }
      return control;
    }

    @Override
    public void add(JsonObject event) throws IOException {
      hasPut |= event.text("Type").equals("put");
      events.write(events.length() == 0 ? '[' : ',');
      line.open().transferTo(events);
    }

    @Override
    public void close() throws IOException {
      try (line) {
        events.close();
      }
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
