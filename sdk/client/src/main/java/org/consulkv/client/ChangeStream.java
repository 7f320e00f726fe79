package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the changes of a prefix or a service (docs/reference/streams.md). After a failure it
/// continues behind the last complete group.
///
/// Threading: one reader at a time; any thread may disconnect.
///
/// @param <K> identifies an entry
/// @param <C> a group of changes
final class ChangeStream<K, C> {
  private static final String NDJSON = "application/x-ndjson";
  private static final Duration HEARTBEAT = Duration.ofSeconds(10);
  private static final Duration FAILOVER_HEARTBEAT = Duration.ofSeconds(5);

  private final Transport transport;
  private final String target;
  private final Duration heartbeat;
  private final Function<Json, K> keyOf;
  private final Group<K, C> group;
  private Failover.@Nullable Attempt source;
  private volatile @Nullable ResponseLines connection;
  private String lastId = "";

  private interface Group<K, C> {
    /// @param written the `put` events
    C of(long index, boolean reset, Map<K, Json> written, Set<K> deleted);
  }

  static ChangeStream<String, KvChanges> ofKeys(Transport transport, String target) {
    return new ChangeStream<>(
        transport,
        target,
        event -> event.get("Key").text(),
        (index, reset, written, deleted) ->
            new KvChanges(
                index,
                reset,
                written.values().stream().map(KvEntry::new).toList(),
                List.copyOf(deleted)));
  }

  static ChangeStream<ServiceChanges.Id, ServiceChanges> ofInstances(
      Transport transport, String target) {
    return new ChangeStream<>(
        transport,
        target,
        event -> new ServiceChanges.Id(event.get("Node").text(), event.get("ServiceID").text()),
        (index, reset, written, deleted) -> {
          Map<ServiceChanges.Id, ServiceInstance> instances = new HashMap<>();
          written.forEach((id, put) -> instances.put(id, Services.instance(put.get("Instance"))));
          return new ServiceChanges(index, reset, instances, deleted);
        });
  }

  private ChangeStream(
      Transport transport, String target, Function<Json, K> keyOf, Group<K, C> group) {
    this.keyOf = keyOf;
    this.group = group;
    this.transport = transport;
    this.target = target;
    this.heartbeat = transport.hasSeveralAgents() ? FAILOVER_HEARTBEAT : HEARTBEAT;
  }

  /// Reports the current state, and continues in the background.
  Subscription start(Background background, Consumer<? super C> listener) {
    try {
      listener.accept(next());
    } catch (RuntimeException e) {
      disconnect();
      throw e;
    }
    return background.repeat(
        "stream",
        task -> {
          C changes = next();
          task.deliver(() -> listener.accept(changes));
        },
        this::disconnect);
  }

  /// Waits for the next group of changes; connects if necessary.
  private C next() {
    try {
      ResponseLines lines = connection;
      return read(lines == null ? transport.call(transport.timeout(), this::connect) : lines);
    } catch (RuntimeException e) {
      if (source != null && e instanceof ConsulException failure) {
        source.failed(failure);
      }
      source = null;
      disconnect();
      throw e;
    }
  }

  private void disconnect() {
    ResponseLines lines = connection;
    connection = null;
    if (lines != null) {
      lines.cancel();
    }
  }

  private ResponseLines connect(Failover.Attempt attempt) {
    disconnect();
    HttpRequest.Builder request =
        transport
            .request(attempt.address(), target + "&wait=" + Transport.format(heartbeat))
            .header("Accept", NDJSON);
    if (!lastId.isEmpty()) {
      request.header("Last-Event-ID", lastId);
    }
    var response = transport.exchange(request.build(), BodyHandlers.ofPublisher(), attempt.share());
    ResponseLines lines = new ResponseLines();
    connection = lines;
    response.body().subscribe(lines);
    if (response.statusCode() != 200 && response.statusCode() != 404) {
      throw new ConsulException(
          response.statusCode(),
          Transport.describe(response.request()),
          new String(lines.next(attempt.share()), UTF_8));
    }
    if (!response.headers().firstValue("Content-Type").orElse("").startsWith(NDJSON)) {
      throw ConsulException.unsupported("streams");
    }
    source = attempt;
    return lines;
  }

  private C read(ResponseLines lines) {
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
          }
        }
        case "result" -> throw ConsulException.unsupported("streams of these changes");
        case "error" ->
            throw new ConsulException(
                (int) event.get("Status").number(), "the stream", event.get("Message").text());
        default -> {} // sync, and types of later releases
      }
      if (type.equals("sync") || event.get("Last").isTrue()) {
        lastId = event.get("ID").text();
        return group.of(event.get("Index").number(), reset, written, deleted);
      }
    }
  }
}
