package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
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
import org.jspecify.annotations.Nullable;

/// Reads the changes of a prefix or a service (docs/reference/streams.md). After a failure it
/// continues behind the last complete group.
///
/// Without a leader, it starts with the result of a stale read as its first `reset`. The stream
/// itself is never stale, so no later `reset` can come from a server that is behind.
///
/// If [Connections] has no connection that it may keep, it takes turns: it connects, reads what it
/// has missed, and disconnects before it calls the listener. The agent starts a resumed stream with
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
  private final String target;

  private final String streamTarget;
  private final Duration heartbeat;
  private final Function<Json, K> keyOf;
  private final UnaryOperator<Json> asEvent;
  private final Group<K, C> group;

  /// The groups up to `lastId` that the listener has not got yet.
  private final Queue<C> received = new ArrayDeque<>();

  private Failover.@Nullable Attempt source;
  private volatile @Nullable Connection connection;
  private volatile @Nullable Subscription task;
  private volatile boolean stale;
  private String lastId = "";
  private String token = "";

  /// @param isTurn whether the lease is only for a short request
  private record Connection(ResponseLines lines, Connections.Lease lease, boolean isTurn) {}

  private interface Group<K, C> {
    /// @param written the `put` events
    C of(long index, boolean reset, Map<K, Json> written, Set<K> deleted);
  }

  static ChangeStream<String, KvChanges> ofKeys(Reads reads, String target) {
    return new ChangeStream<>(
        reads,
        target,
        target,
        entry -> entry,
        event -> event.get("Key").text(),
        (index, reset, written, deleted) ->
            new KvChanges(
                index,
                reset,
                written.values().stream().map(KvEntry::new).toList(),
                List.copyOf(deleted)));
  }

  static ChangeStream<ServiceChanges.Id, ServiceChanges> ofInstances(Reads reads, String target) {
    return new ChangeStream<>(
        reads,
        target,
        target + "&changes",
        row ->
            Json.object(
                Map.of(
                    "Node",
                    row.get("Node").get("Node"),
                    "ServiceID",
                    row.get("Service").get("ID"),
                    "Instance",
                    row)),
        event -> new ServiceChanges.Id(event.get("Node").text(), event.get("ServiceID").text()),
        (index, reset, written, deleted) -> {
          Map<ServiceChanges.Id, ServiceInstance> instances = new HashMap<>();
          written.forEach((id, put) -> instances.put(id, Services.instance(put.get("Instance"))));
          return new ServiceChanges(index, reset, instances, deleted);
        });
  }

  /// @param asEvent converts an element of the result of a read to a `put` event
  private ChangeStream(
      Reads reads,
      String target,
      String streamTarget,
      UnaryOperator<Json> asEvent,
      Function<Json, K> keyOf,
      Group<K, C> group) {
    this.reads = reads.consistency() == Consistency.STALE ? reads.with(Consistency.DEFAULT) : reads;
    this.transport = reads.transport();
    this.target = target;
    this.streamTarget = this.reads.consistency().apply(streamTarget);
    this.asEvent = asEvent;
    this.keyOf = keyOf;
    this.group = group;
    this.heartbeat = transport.hasSeveralAgents() ? FAILOVER_HEARTBEAT : HEARTBEAT;
  }

  /// Reports the current state, and continues in the background.
  Watch start(Consumer<? super C> listener) {
    try {
      listener.accept(reads.first(target, this::next, this::staleState));
    } catch (Throwable e) {
      disconnect();
      throw e;
    }
    task =
        reads
            .background()
            .repeat(
                "stream",
                self -> {
                  C changes = next(transport.timeout());
                  self.deliver(() -> listener.accept(changes));
                },
                () -> {
                  stale = true;
                  disconnect();
                });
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

  private C staleState(Agents.Response response) {
    Map<K, Json> written = new LinkedHashMap<>();
    response.list(asEvent).forEach(event -> written.put(keyOf.apply(event), event));
    stale = true;
    lastId = "";
    received.clear();
    reads.reportStale(target);
    return group.of(response.index(), true, written, Set.of());
  }

  /// Waits for the next group of changes; connects if necessary.
  private C next(Duration connectLimit) {
    try {
      while (received.isEmpty()) {
        Connection open = connection;
        if (open == null || !token.equals(transport.credentials().token())) {
          open = transport.call(connectLimit, this::connect);
        }
        receive(open);
        if (open.isTurn() && received.isEmpty()) {
          transport.pause(open.lease().scheduleStreamTurn());
        }
      }
      return received.remove();
    } catch (Throwable e) {
      stale = true;
      if (source != null && e instanceof ConsulException failure) {
        source.failed(failure);
      }
      source = null;
      disconnect();
      throw e;
    }
  }

  /// Reads a group or a heartbeat, or all groups of a turn.
  private void receive(Connection open) {
    try {
      read(open.lines()).ifPresent(received::add);
      stale = false;
      if (open.isTurn()) {
        catchUp(open.lines());
        disconnect();
      }
    } catch (ConsulException e) {
      if (!open.lease().isRevoked()) {
        open.lease().failed(e);
        throw e;
      }
      disconnect();
    }
  }

  private void catchUp(ResponseLines lines) {
    long startNanos = System.nanoTime();
    Duration rest = CATCH_UP;
    while (!received.isEmpty() && !rest.isNegative() && lines.awaitData(rest)) {
      read(lines).ifPresent(received::add);
      rest = Agents.rest(CATCH_UP, startNanos);
    }
  }

  private void disconnect() {
    Connection open = connection;
    connection = null;
    if (open != null) {
      open.lines().cancel();
      open.lease().close();
    }
  }

  private Connection connect(Failover.Attempt attempt) {
    disconnect();
    token = transport.credentials().token();
    Optional<Connections.Lease> held = transport.holdForStream(attempt);
    Agents lane = task == null ? transport : transport.watching();
    Connections.Lease lease = held.orElseGet(() -> lane.borrow(attempt.address(), attempt.share()));
    Connection open = new Connection(new ResponseLines(), lease, held.isEmpty());
    connection = open;
    try {
      request(attempt, open);
    } catch (ConsulException e) {
      lease.failed(e);
      disconnect();
      throw e;
    }
    held.ifPresent(it -> it.allowRevocation(open.lines()::abort));
    source = attempt;
    return open;
  }

  private void request(Failover.Attempt attempt, Connection open) {
    HttpRequest.Builder request =
        transport
            .request(attempt.address(), streamTarget + "&wait=" + Agents.format(heartbeat))
            .header("Accept", Agents.NDJSON);
    if (!lastId.isEmpty()) {
      request.header("Last-Event-ID", lastId);
    }
    var response =
        transport.exchange(
            open.lease(), request.build(), BodyHandlers.ofPublisher(), attempt.share());
    ResponseLines lines = open.lines();
    response.body().subscribe(lines);
    if (response.statusCode() != 200 && response.statusCode() != 404) {
      throw new ConsulException(
          response.statusCode(),
          Agents.describe(response.request()),
          new String(lines.next(attempt.share()), UTF_8),
          response.headers());
    }
    if (!Agents.isStream(response.headers())) {
      throw ConsulException.unsupported("streams");
    }
  }

  /// Returns empty for a heartbeat between groups.
  private Optional<C> read(ResponseLines lines) {
    Map<K, Json> written = new LinkedHashMap<>();
    Set<K> deleted = new LinkedHashSet<>();
    boolean reset = false;
    while (true) {
      byte[] line = lines.next(heartbeat.multipliedBy(3));
      if (lines.hasEnded()) {
        throw new ConsulException(
            ConsulException.Kind.CONNECTION_LOST, "the agent closed the stream", null);
      }
      Json event = Json.parse(line);

      String type = event.get("Type").text();
      switch (type) {
        case "reset" -> {
          reset = true;
          written.clear();
          deleted.clear();
        }
        case "put" -> {
          K key = keyOf.apply(event);
          deleted.remove(key);
          written.put(key, event);
        }
        case "delete" -> {
          K key = keyOf.apply(event);
          written.remove(key);
          deleted.add(key);
        }
        case "heartbeat" -> {
          if (!reset && written.isEmpty() && deleted.isEmpty()) {
            lastId = event.get("ID").text();
            return Optional.empty();
          }
        }
        case "result" -> throw ConsulException.unsupported("streams of these changes");
        case "error" ->
            throw new ConsulException(
                (int) event.get("Status").number(),
                "the stream",
                event.get("Message").text(),
                event.get("Kind").text());
        default -> {} // sync, and types of later releases
      }
      if (type.equals("sync") || event.get("Last").isTrue()) {
        lastId = event.get("ID").text();
        return Optional.of(group.of(event.get("Index").number(), reset, written, deleted));
      }
    }
  }
}
