package org.consulkv.http.stream;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Arrival;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.state.Indexed;

/// The presence requests for checks whose TTL the leader keeps: those of keys and of agentless
/// instances. Such a check can be removed and created again through any agent, so a request is tied
/// to the id that the servers have given it. Its heartbeat and its loss name that id, and the
/// leader ignores them for another check. A blocking query on the id ends the request, so that a
/// client that still runs can open one for the successor.
///
/// A client may reconnect through another agent before this one reports its loss. So each request
/// has a random id too, and the leader ignores the loss of any but the latest.
///
/// The latest must be the client's newest. But a request can wait in a frozen agent, or on its way
/// to the leader, while its client gives up and opens another. So it is opened in three steps:
///
/// 1. Read the id. The index of that read covers the last opening in the log.
/// 2. Verify that the client is still connected.
/// 3. Send the heartbeat with that index. The leader refuses it if it has accepted another opening
///    since, and the steps are repeated.
///
/// Suppose that a client closes this request, and then opens another. If that reaches the leader
/// before step 1, step 2 finds this one closed. If it arrives before step 3, that is refused.
/// Later, it replaces this one. None of this needs a clock, or anything from the client.
///
/// Step 2 fails if the old connection stays open, as that of a balancer may. So the heartbeat also
/// names its [delay][Arrival#delay], and the leader refuses it if another request was opened in
/// that time. That compares no clocks, but works only with epoll, and under one leader.
///
/// A loss that an outage has kept from the leader is repeated, because a new leader would even
/// restart the TTL. The client may have reconnected meanwhile, to any agent. So each repetition
/// names its age, and the leader ignores it if it has received a heartbeat since the loss. The same
/// holds for a loss that [ProxyRestarts] has delayed.
///
/// Threading: thread-safe.
public final class LeaderPresences {
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);
  private static final Duration REPEAT_PAUSE = Duration.ofSeconds(2);
  private static final Duration MAX_LOSS_AGE = Duration.ofHours(1);

  /// Each conflict means that another request for the same check was opened.
  private static final int OPENING_ATTEMPTS = 8;

  private static final Set<ErrorKind> TEMPORARY =
      Set.of(ErrorKind.NO_LEADER, ErrorKind.UNKNOWN_OUTCOME, ErrorKind.OVERLOADED);

  private final Presences presences;
  private final RandomSource random;
  private final Backoff backoff;
  private final Cluster cluster;

  /// The operations for one check. Equal objects stand for the same check, and their text is
  /// logged.
  public interface Target {
    /// Reads the id of its current registration; empty if there is none. The index of the result
    /// rises when a presence request is opened.
    Read<String> id();

    /// Reads the address of its instance; empty for a key.
    Optional<Read<String>> address();

    /// @param id the one that the check must have; empty for any
    Action<Void> heartbeat(String id, Beat beat);
  }

  /// The leader authorizes a request only in its step. So that of an unauthorized client must not
  /// delay the steps of other tokens.
  private record Subject(Target target, String datacenter, String token) {
    @Override
    public String toString() {
      return target.toString();
    }
  }

  public LeaderPresences(Cluster cluster, ProxyRestarts restarts) {
    presences = new Presences(restarts);
    this.cluster = cluster;
    random = cluster.router().randomSource();
    backoff = Backoff.slow(random);
  }

  /// As [Presences#open].
  ///
  /// @param datacenter empty for this one
  public void open(ApiRequest request, Target target, String datacenter, Beat beat) {
    target.heartbeat("", beat).validate();
    CallOptions options = CallOptions.of(request.effectiveToken()).in(datacenter);
    Beat opening = beat.opening(random.uuid().toString());
    presences.open(
        request,
        new Subject(target, datacenter, options.token()),
        () -> send(request, target, opening, options, OPENING_ATTEMPTS));
  }

  /// Sends an ordinary heartbeat whose request is [late][Arrival#isLate].
  ///
  /// @param datacenter empty for this one
  public CompletableFuture<Void> sendLate(
      ApiRequest request, Target target, String datacenter, Beat beat) {
    Action<Void> heartbeat = target.heartbeat("", asReceived(request, beat));
    heartbeat.validate();
    return cluster.execute(heartbeat, CallOptions.of(request.effectiveToken()).in(datacenter));
  }

  /// Adds how long the request has waited, and whether its client has left.
  public static Beat asReceived(ApiRequest request, Beat beat) {
    Arrival arrival = request.passes().arrival();
    return (arrival.isAbandoned() ? beat.asAbandoned() : beat).withAge(arrival.delay());
  }

  private CompletableFuture<Presences.Registration> send(
      ApiRequest request, Target target, Beat beat, CallOptions options, int attempts) {
    return cluster
        .read(target.id(), options)
        .thenCompose(read -> {
          String id = read.value();
          Beat conditional = beat.unlessOpenedAfter(read.index());
          return Presences.requireClient(request)
              .thenCompose(_ ->
                  cluster.execute(target.heartbeat(id, asReceived(request, conditional)), options))
              // Without an id, the check was created after the read.
              .thenCompose(
                  _ -> id.isEmpty() ? cluster.read(target.id(), options) : completedFuture(read));
        })
        .<Presences.Registration>thenApply(
            id -> new TtlCheck(target, id.value(), beat.request(), options))
        .exceptionallyCompose(failure ->
            attempts > 1 && ApiErrors.asApi(failure).kind() == ErrorKind.CONFLICT
                ? send(request, target, beat, options, attempts - 1)
                : failedFuture(failure));
  }

  private static CompletableFuture<Void> unlessRemoved(Throwable failure) {
    return ApiErrors.asApi(failure).kind() == ErrorKind.NOT_FOUND
        ? completedFuture(null)
        : failedFuture(failure);
  }

  /// Whether the same call may succeed later.
  private static boolean isTemporary(Throwable failure) {
    return RpcErrors.isOutage(failure)
        || TEMPORARY.contains(ApiErrors.asApi(failure).reportedKind());
  }

  private final class TtlCheck implements Presences.Registration {
    private final Target target;
    private final String id;
    private final String request;
    private final CallOptions options;
    private final CompletableFuture<String> address;

    TtlCheck(Target target, String id, String request, CallOptions options) {
      this.target = target;
      this.request = request;
      this.id = id;
      this.options = options;
      address = target.address().map(this::readAddress).orElseGet(() -> completedFuture(""));
    }

    /// The request does not wait for it, and works without it.
    private CompletableFuture<String> readAddress(Read<String> read) {
      CallOptions anyServer =
          CallOptions.of(options.token(), QueryOptions.STALE).in(options.datacenter());
      return cluster
          .read(read, anyServer.withoutHolding())
          .handle((found, failure) -> failure == null ? found.value() : "");
    }

    @Override
    public String address() {
      return address.getNow("");
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public String request() {
      return request;
    }

    @Override
    public CompletableFuture<?> reportLoss(String latestRequest, Duration age) {
      return sendLoss(latestRequest, cluster.router().nanos() - age.toNanos(), age, options);
    }

    /// Completes after one attempt, so that repetitions do not delay the next request for the
    /// check.
    private CompletableFuture<Void> sendLoss(
        String lost, long lostNanos, Duration age, CallOptions attempt) {
      return cluster
          .execute(target.heartbeat(id, Beat.loss(lost, age)), attempt)
          .exceptionallyCompose(failure -> {
            if (id.isEmpty() || !isTemporary(failure) || age.compareTo(MAX_LOSS_AGE) > 0) {
              return unlessRemoved(failure);
            }
            cluster
                .router()
                .timers()
                .after(random.around(REPEAT_PAUSE), () -> repeat(lost, lostNanos));
            return completedFuture(null);
          });
    }

    private void repeat(String lost, long lostNanos) {
      Duration age = Duration.ofNanos(cluster.router().nanos() - lostNanos);
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> sendLoss(lost, lostNanos, age, options.withoutHolding())),
          (_, failure) -> {
            if (failure != null) {
              Presences.warnOfUnreportedLoss(target, AsyncErrors.cause(failure));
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
              "presence_watch",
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
      Read<String> read = target.id();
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
