package org.consulkv.routing.retry;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.routing.router.OutageException;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.ServerSearch;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Destination;
import org.jspecify.annotations.Nullable;

/// The time and the place in which one request waits for a server: `rpc_hold_timeout`, and one of a
/// limited number of places for its datacenter.
///
/// Threading: one step of its request at a time.
final class Hold {
  private final Router router;
  private final Routable request;

  private boolean isStarted;
  private long untilNanos;
  private long excusedNanos;
  private int pauses;

  /// Null unless the request has a place.
  private @Nullable Runnable release;

  Hold(Router router, Routable request) {
    this.router = router;
    this.request = request;
  }

  /// Starts the time, unless it runs already. All methods but [#leave] need that.
  void start() {
    if (!isStarted) {
      untilNanos = request.sinceNanos() + router.holdTimeout().toNanos();
      isStarted = true;
    }
  }

  boolean hasTimeLeft(long nowNanos) {
    return untilNanos - nowNanos > 0 && request.holds() && !request.deadline().hasPassed(nowNanos);
  }

  /// Gives back the time that a blocking query has waited on a working server, or it would fail in
  /// every slow election.
  ///
  /// @param limit for all such waits together
  void excuseWait(long nanos, Duration limit) {
    if (nanos >= ServerSearch.WAITED.toNanos() && excusedNanos + nanos < limit.toNanos()) {
      excusedNanos += nanos;
      untilNanos += nanos;
    }
  }

  /// Leaves at least this time, or all of the timeout.
  void extendTo(Duration least, long nowNanos) {
    long leastNanos = Math.min(least.toNanos(), router.holdTimeout().toNanos());
    untilNanos = nowNanos + Math.max(untilNanos - nowNanos, leastNanos);
  }

  /// Leaves at most this time.
  void shortenTo(Duration most, long nowNanos) {
    untilNanos = nowNanos + Math.min(untilNanos - nowNanos, most.toNanos());
  }

  /// Pauses within the time that is left. The request keeps its place until [#leave], so that newer
  /// ones cannot take it between two pauses.
  ///
  /// @return fails if too many requests are waiting
  CompletableFuture<Void> pause(Destination destination, long nowNanos) {
    if (release == null) {
      Account places = router.waitingPlaces(destination);
      CallerId caller = request.caller();
      if (!places.tryReserve(caller, 1)) {
        return CompletableFuture.failedFuture(
            new OutageException(
                ErrorKind.OVERLOADED, "too many requests are held already; try again later", null));
      }
      release = () -> places.release(caller, 1);
    }
    var pause = new CompletableFuture<Void>();
    Duration left = Duration.ofNanos(untilNanos - nowNanos);
    router.pause(destination, pauses++, left, () -> pause.complete(null));
    return pause;
  }

  void leave() {
    if (release != null) {
      release.run();
      release = null;
    }
  }
}
