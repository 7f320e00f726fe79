package org.consulkv.http.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.stream.Presences;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.PresenceOutput;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.Cluster;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations.Heartbeat;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations.TtlCheckId;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.Key;

/// The presence requests for keys. A key can be deleted and created again through any agent, so a
/// request is tied to the id that the servers have given its TTL check. Its heartbeat and its loss
/// name that id, and the leader ignores them for another check. A blocking query on the id ends the
/// request, so that a client that still runs can open one for the successor.
///
/// Servers of release 2.0 report no id. A request then applies to whichever check the key has.
///
/// Threading: thread-safe.
final class KeyPresences {
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private final Presences presences = new Presences();
  private final Backoff backoff = Backoff.slow(new SystemRandomSource());
  private final Cluster cluster;

  /// @param datacenter empty for this one
  private record KeyInDatacenter(Key key, String datacenter) {
    @Override
    public String toString() {
      return "key:" + key;
    }
  }

  KeyPresences(Cluster cluster) {
    this.cluster = cluster;
  }

  /// As [Presences#open].
  void open(ApiRequest request, Heartbeat heartbeat) {
    heartbeat.validate();
    String datacenter =
        request.datacenter().equals(request.agentDatacenter()) ? "" : request.datacenter();
    CallOptions options = CallOptions.of(request.effectiveToken()).in(datacenter);
    Key key = heartbeat.key();
    presences.open(request, new KeyInDatacenter(key, datacenter), () -> send(heartbeat, options));
  }

  /// Only the heartbeat waits for a server. If the id could not be read before it, the cause was
  /// either an outage that has ended, or servers that will not report one.
  private CompletableFuture<Presences.Registration> send(Heartbeat heartbeat, CallOptions options) {
    Key key = heartbeat.key();
    return readId(key, options)
        .thenCompose(id ->
            cluster
                .execute(heartbeat.onlyFor(id), options)
                .thenCompose(_ -> id.isEmpty() ? readId(key, options) : completedFuture(id)))
        .thenApply(id -> new TtlCheck(key, id, options));
  }

  /// Returns an empty id if no server answers.
  private CompletableFuture<String> readId(Key key, CallOptions options) {
    return cluster
        .read(new TtlCheckId(key), options.withoutHolding())
        .thenApply(Indexed::value)
        .exceptionallyCompose(
            failure -> RpcErrors.isOutage(failure) ? completedFuture("") : failedFuture(failure));
  }

  private static CompletableFuture<Void> unlessRemoved(Throwable failure) {
    return ApiErrors.asApi(failure).kind() == ErrorKind.NOT_FOUND
        ? completedFuture(null)
        : failedFuture(failure);
  }

  private final class TtlCheck implements Presences.Registration {
    private final Key key;
    private final String id;
    private final CallOptions options;

    TtlCheck(Key key, String id, CallOptions options) {
      this.key = key;
      this.id = id;
      this.options = options;
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public CompletableFuture<?> reportLoss() {
      return cluster
          .execute(new Heartbeat(key, Check.CRITICAL, PresenceOutput.LOST, id()), options)
          .exceptionallyCompose(KeyPresences::unlessRemoved);
    }

    @Override
    public Runnable watch(Runnable removed) {
      if (id().isEmpty()) {
        return () -> {};
      }
      PeriodicTask task =
          WatchLoop.of(
              "key_presence_watch",
              cluster.router().timers(),
              backoff,
              this::awaitId,
              found -> {
                if (found.value().equals(id())) {
                  return new WatchLoop.Next(found.index(), Duration.ZERO);
                }
                removed.run();
                return new WatchLoop.Next(found.index(), PeriodicTask.UNTIL_WOKEN);
              });
      task.start();
      return task::close;
    }

    /// The wait needs no leader. Another id is confirmed with one, because a server may lag.
    private CompletableFuture<Indexed<String>> awaitId(long index) {
      var read = new TtlCheckId(key);
      QueryOptions waiting = QueryOptions.STALE.blocking(index, MAX_WAIT);
      CompletableFuture<Indexed<String>> stale =
          cluster.read(
              read,
              CallOptions.of(options.token(), waiting).in(options.datacenter()).withoutHolding());
      return AsyncErrors.cancelling(
          stale,
          stale.thenCompose(found ->
              found.value().equals(id()) ? completedFuture(found) : cluster.read(read, options)));
    }
  }
}
