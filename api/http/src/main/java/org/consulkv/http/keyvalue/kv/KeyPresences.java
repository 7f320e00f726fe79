package org.consulkv.http.keyvalue.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.stream.Presences;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.PresenceOutput;
import org.consulkv.ports.RandomSource;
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
/// A loss that an outage has kept from the leader is repeated, because a new leader would even
/// restart the TTL. The client may have reconnected meanwhile, to any agent. So each repetition
/// names its age, and the leader ignores it if it has received a heartbeat since the loss.
///
/// Servers of release 2.0 report no id. A request then applies to whichever check the key has, and
/// its loss is not repeated.
///
/// Threading: thread-safe.
final class KeyPresences {
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);
  private static final Duration REPEAT_PAUSE = Duration.ofSeconds(2);
  private static final Duration MAX_LOSS_AGE = Duration.ofHours(1);
  private static final Set<ErrorKind> TEMPORARY =
      Set.of(ErrorKind.NO_LEADER, ErrorKind.UNKNOWN_OUTCOME, ErrorKind.OVERLOADED);

  private final Presences presences = new Presences();
  private final RandomSource random = new SystemRandomSource();
  private final Backoff backoff = Backoff.slow(random);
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

  /// Whether the same call may succeed later.
  private static boolean isTemporary(Throwable failure) {
    return RpcErrors.isOutage(failure) || TEMPORARY.contains(ApiErrors.asApi(failure).kind());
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
      return sendLoss(cluster.router().nanos(), Duration.ZERO, options);
    }

    /// Completes after one attempt, so that repetitions do not delay the next request for the key.
    private CompletableFuture<Void> sendLoss(long lostNanos, Duration age, CallOptions attempt) {
      return cluster
          .execute(new Heartbeat(key, Check.CRITICAL, PresenceOutput.LOST, id, age), attempt)
          .exceptionallyCompose(failure -> {
            if (id.isEmpty() || !isTemporary(failure) || age.compareTo(MAX_LOSS_AGE) > 0) {
              return unlessRemoved(failure);
            }
            cluster.router().timers().after(random.around(REPEAT_PAUSE), () -> repeat(lostNanos));
            return completedFuture(null);
          });
    }

    private void repeat(long lostNanos) {
      Duration age = Duration.ofNanos(cluster.router().nanos() - lostNanos);
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> sendLoss(lostNanos, age, options.withoutHolding())),
          (_, failure) -> {
            if (failure != null) {
              Presences.warnOfUnreportedLoss(
                  new KeyInDatacenter(key, options.datacenter()), AsyncErrors.cause(failure));
            }
          });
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
