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
import org.consulkv.protocol.watch.ChangeFeed;
import org.consulkv.protocol.watch.WatchLoop;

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
  private final ChangeFeed feed = new ChangeFeed(ChangeFeed.DEFAULT_HEARTBEAT);
  private boolean hasDelivered;

  /// @param query of the type `keyprefix` or `service`
  public ChangeWatcher(Transport client, WatchQuery query, Watcher.WatchHandler handler) {
    this.client = client;
    this.query = query;
    this.handler = handler;
  }

  /// Watches, and reports each failure.
  public void run(ClientClock clock, Watcher.ErrorOutput errors) throws InterruptedException {
    WatchLoop.Recovery recovery =
        (error, failures, _) -> {
          Duration pause = WatchLoop.doubling(failures, MAX_RETRY_SECONDS);
          String plan = "retry in " + pause.toSeconds() + "s";
          errors.print(Watcher.errorLine(query.spec().type(), error, plan));
          return pause;
        };
    run(new WatchLoop(clock, recovery));
  }

  /// Watches until the handler returns false or the thread is interrupted.
  ///
  /// @throws CommandError if the agent has no streams
  public void run(WatchLoop loop) throws InterruptedException {
    loop.run(() -> {
      try (Response response = feed.resuming(query.requestChanges(client)).send()) {
        feed.open(response);
        while (readGroup(response)) {
          loop.succeeded();
        }
        return false;
      } catch (ChangeFeed.Unsupported e) {
        throw new CommandError(
            e.hasStreams()
                ? "The agent does not support streams of these changes; upgrade it"
                : "The agent does not support streams, which a watch of changes needs");
      } catch (EOFException e) {
        throw new ClientError("the stream has ended");
      } catch (IOException | JsonError e) {
        String detail = e.getMessage() == null ? "" : ": " + e.getMessage();
        throw new ClientError("the stream was interrupted" + detail);
      }
    });
  }

  /// Handles a group or a heartbeat, and returns whether the watch continues.
  private boolean readGroup(Response response) throws IOException, InterruptedException {
    try (var group = new Events()) {
      OptionalLong index = feed.read(group);
      if (index.isEmpty()) {
        return true;
      }
      if (!hasDelivered && !group.hasPut) {
        response.recordEmpty();
      }
      group.events.write(group.events.length() == 0 ? "[]\n" : "]\n");
      boolean continues = handler.handle(Long.toString(index.getAsLong()), group.events);
      if (continues && handler.hasFailed()) {
        throw new ClientError("the handler failed");
      }
      hasDelivered = true;
      feed.acknowledge();
      return continues;
    }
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
}
