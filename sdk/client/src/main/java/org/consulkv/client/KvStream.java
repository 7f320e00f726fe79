package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the changes below a prefix (docs/reference/streams.md). After a failure it continues
/// behind the last complete group.
///
/// Threading: one reader at a time; any thread may disconnect.
final class KvStream {
  private static final String NDJSON = "application/x-ndjson";
  private static final Duration HEARTBEAT = Duration.ofSeconds(10);
  private static final Duration FAILOVER_HEARTBEAT = Duration.ofSeconds(5);

  private final Transport transport;
  private final String target;
  private final Duration heartbeat;
  private Failover.@Nullable Attempt source;
  private volatile @Nullable ResponseLines connection;
  private String lastId = "";

  KvStream(Transport transport, String target) {
    this.transport = transport;
    this.target = target;
    this.heartbeat = transport.hasSeveralAgents() ? FAILOVER_HEARTBEAT : HEARTBEAT;
  }

  /// Reports the current state, and continues in the background.
  Subscription start(Background background, Consumer<? super KvChanges> listener) {
    try {
      listener.accept(next());
    } catch (RuntimeException e) {
      disconnect();
      throw e;
    }
    return background.repeat(
        "stream",
        task -> {
          KvChanges changes = next();
          task.deliver(() -> listener.accept(changes));
        },
        this::disconnect);
  }

  /// Waits for the next group of changes; connects if necessary.
  private KvChanges next() {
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

  private KvChanges read(ResponseLines lines) {
    Map<String, KvEntry> written = new LinkedHashMap<>();
    Set<String> deleted = new LinkedHashSet<>();
    boolean reset = false;
    while (true) {
      byte[] line = lines.next(heartbeat.multipliedBy(3));
      if (lines.hasEnded()) {
        throw new ConsulException(
            ConsulException.Kind.CONNECTION_LOST, "the agent closed the stream", null);
      }
      Json event = Json.parse(line);
      String key = event.get("Key").text();
      String type = event.get("Type").text();
      switch (type) {
        case "reset" -> {
          reset = true;
          written.clear();
          deleted.clear();
        }
        case "put" -> {
          deleted.remove(key);
          written.put(key, new KvEntry(event));
        }
        case "delete" -> {
          written.remove(key);
          deleted.add(key);
        }
        case "heartbeat" -> {
          if (!reset && written.isEmpty() && deleted.isEmpty()) {
            lastId = event.get("ID").text();
          }
        }
        case "error" ->
            throw new ConsulException(
                (int) event.get("Status").number(), "the stream", event.get("Message").text());
        default -> {} // sync, and types of later releases
      }
      if (type.equals("sync") || event.get("Last").isTrue()) {
        lastId = event.get("ID").text();
        return new KvChanges(
            event.get("Index").number(),
            reset,
            List.copyOf(written.values()),
            List.copyOf(deleted));
      }
    }
  }
}
