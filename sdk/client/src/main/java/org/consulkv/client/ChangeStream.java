package org.consulkv.client;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.agents.OpenStream;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.TimedOut;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.watch.ChangeFeed;
import org.jspecify.annotations.Nullable;

/// Reads the changes of a prefix or a service (docs/reference/streams.md). After a failure it
/// continues behind the last complete group.
///
/// Without a leader, it starts with the result of a stale read as its first `reset`. The stream
/// itself is never stale, so no later `reset` can come from a server that is behind.
///
/// If the client has no connection that it may keep, it takes turns: it connects, reads what it has
/// missed, and disconnects before it calls the listener. The agent starts a resumed stream with
/// those changes, or else with a heartbeat.
///
/// Threading: one reader at a time; any thread may disconnect.
///
/// @param <K> identifies an entry
/// @param <C> a group of changes
final class ChangeStream<K, C> implements Watch {
  private static final Duration HEARTBEAT = Duration.ofSeconds(7);
  private static final Duration FAILOVER_HEARTBEAT = Duration.ofSeconds(5);

  /// For how long a turn reads further groups. Nothing marks the last of the missed ones.
  private static final Duration CATCH_UP = Duration.ofMillis(20);

  private final Reads reads;
  private final Agents transport;

  /// The read of the whole state.
  private final Request target;

  private final Request streamTarget;
  private final ChangeFeed feed;
  private final Function<JsonObject, K> keyOf;
  private final UnaryOperator<JsonObject> asEvent;
  private final Group<K, C> group;

  /// The acknowledged groups that the listener has not got yet.
  private final Queue<C> received = new ArrayDeque<>();

  private volatile @Nullable OpenStream connection;
  private volatile @Nullable Subscription task;
  private volatile boolean stale;

  private interface Group<K, C> {
    /// @param written the `put` events
    C of(long index, boolean reset, Map<K, JsonObject> written, Set<K> deleted);
  }

  static ChangeStream<String, KvChanges> ofKeys(Reads reads, Request target) {
    return new ChangeStream<>(
        reads,
        target,
        target,
        entry -> entry,
        event -> event.text("Key"),
        (index, reset, written, deleted) ->
            new KvChanges(
                index,
                reset,
                written.values().stream().map(KvEntry::new).toList(),
                List.copyOf(deleted)));
  }

  static ChangeStream<ServiceChanges.Id, ServiceChanges> ofInstances(Reads reads, Request target) {
    return new ChangeStream<>(
        reads,
        target,
        target.via(reads.transport()).param("changes", ""),
        row ->
            new JsonObject()
                .put("Node", row.object("Node").text("Node"))
                .put("ServiceID", row.object("Service").text("ID"))
                .put("Instance", row),
        event -> new ServiceChanges.Id(event.text("Node"), event.text("ServiceID")),
        (index, reset, written, deleted) -> {
          Map<ServiceChanges.Id, ServiceInstance> instances = new HashMap<>();
          written.forEach(
              (id, put) -> instances.put(id, Services.instance(put.object("Instance"))));
          return new ServiceChanges(index, reset, instances, deleted);
        });
  }

  /// @param asEvent converts an element of the result of a read to a `put` event
  private ChangeStream(
      Reads reads,
      Request target,
      Request streamTarget,
      UnaryOperator<JsonObject> asEvent,
      Function<JsonObject, K> keyOf,
      Group<K, C> group) {
    this.reads = reads.consistency() == Consistency.STALE ? reads.with(Consistency.DEFAULT) : reads;
    this.transport = reads.transport();
    this.target = target;
    this.streamTarget = streamTarget;
    this.asEvent = asEvent;
    this.keyOf = keyOf;
    this.group = group;
    this.feed = new ChangeFeed(transport.hasSeveralAgents() ? FAILOVER_HEARTBEAT : HEARTBEAT);
  }

  /// Reports the current state, and continues in the background.
  Watch start(Consumer<? super C> listener) {
    try {
      listener.accept(reads.first(target, this::next, this::staleState));
    } catch (Throwable e) {
      abandon();
      throw e;
    }
    Consumer<Background.Task> step =
        self -> {
          C changes = next(transport.timeout());
          self.deliver(() -> listener.accept(changes));
        };
    task = reads.background().repeat("stream", step, this::abandon);
    return this;
  }

  @Override
  public boolean isStale() {
    return stale;
  }

  @Override
  public void close() {
    Optional.ofNullable(task).ifPresent(Subscription::close);
  }

  private C staleState(Answer response) {
    Map<K, JsonObject> written = new LinkedHashMap<>();
    response.list(asEvent).forEach(event -> written.put(keyOf.apply(event), event));
    stale = true;
    feed.reset();
    received.clear();
    reads.reportStale(StateDirectory.nameOf(target));
    return group.of(response.index(), true, written, Set.of());
  }

  /// Waits for the next group of changes; connects if necessary.
  private C next(Duration connectLimit) {
    try {
      while (received.isEmpty()) {
        OpenStream open = connection;
        if (open == null || !feed.hasToken(transport.token())) {
          open = connect(connectLimit);
        }
        receive(open);
        if (open.isTurn() && received.isEmpty()) {
          transport.clock().pause(open.scheduleTurn());
        }
      }
      return received.remove();
    } catch (ClientError e) {
      abandon();
      throw ConsulException.of(e);
    } catch (InterruptedException e) {
      abandon();
      throw ConsulException.interrupted("the stream", e);
    } catch (Throwable e) {
      abandon();
      throw e;
    }
  }

  /// Reads a group or a heartbeat, or all groups of a turn.
  private void receive(OpenStream open) throws InterruptedException {
    try {
      read();
      stale = false;
      if (open.isTurn()) {
        catchUp(open.response());
        disconnect();
      }
    } catch (IOException
        | ChangeFeed.Unsupported
        | ClientError
        | JsonError
        | IllegalArgumentException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      } else if (!open.isRevoked()) {
        ClientError failure = failure(e);
        open.failed(failure);
        throw failure;
      }
      disconnect();
    }
  }

  private void catchUp(Response turn) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    turn.setReadTimeout(CATCH_UP);
    try {
      while (!received.isEmpty() && Durations.rest(CATCH_UP, startNanos).isPositive()) {
        read();
      }
    } catch (TimedOut _) {
      // That was the last group. The next turn reads one that was incomplete.
    }
  }

  private void abandon() {
    stale = true;
    disconnect();
  }

  private void disconnect() {
    OpenStream open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }

  private OpenStream connect(Duration limit) {
    disconnect();
    Agents agents = (task == null ? transport : transport.watching()).withTimeout(limit);
    OpenStream open =
        agents.openStream(
            feed.resuming(reads.consistency().apply(streamTarget, agents)), this::accept);
    connection = open;
    return open;
  }

  private void accept(Response response) {
    try {
      feed.open(response);
    } catch (IOException | ChangeFeed.Unsupported e) {
      throw failure(e);
    }
  }

  /// Reads a group, or a heartbeat between groups.
  private void read() throws IOException, InterruptedException {
    Changes changes = new Changes();
    feed.read(changes)
        .ifPresent(index -> {
          received.add(group.of(index, changes.reset, changes.written, changes.deleted));
          feed.acknowledge();
        });
  }

  private static ClientError failure(Exception error) {
    String message = String.valueOf(error.getMessage());
    return switch (error) {
      case ClientError known -> known;
      case JsonError _, IllegalArgumentException _ -> new ClientError(message);
      case ChangeFeed.Unsupported _ -> ClientError.unsupported(message);
      case TimedOut _ ->
          ClientError.ofNetwork(
              "the stream had no heartbeat: " + message, NetworkFault.TIMEOUT, error);
      default -> ClientError.ofLostConnection("the stream failed: " + message, error);
    };
  }

  /// Keeps the last change of each entry.
  private final class Changes implements ChangeFeed.Group {
    private final Map<K, JsonObject> written = new LinkedHashMap<>();
    private final Set<K> deleted = new LinkedHashSet<>();
    private boolean reset;

    @Override
    public JsonObject parse(InputStream line) throws IOException {
      JsonObject event = Answer.parse(line.readAllBytes(), JsonObject::expect);
      if (event.text("Type").equals("error")) {
        throw ClientError.ofResponse(
                "",
                (int) event.number("Status"),
                header -> header.equals(FailureKind.HEADER) ? event.text("Kind") : "",
                event.text("Message"))
            .ofCall("the stream");
      }
      return event;
    }

    @Override
    public void add(JsonObject event) {
      switch (event.text("Type")) {
        case "reset" -> {
          reset = true;
          written.clear();
          deleted.clear();
        }
        case "put" -> {
          deleted.remove(keyOf.apply(event));
          written.put(keyOf.apply(event), event);
        }
        case "delete" -> {
          written.remove(keyOf.apply(event));
          deleted.add(keyOf.apply(event));
        }
        default -> {} // sync
      }
    }
  }
}
