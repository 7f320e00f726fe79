package org.consulkv.routing.retry;

import java.time.Duration;
import java.util.OptionalLong;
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

  /// Empty before the first failure.
  private OptionalLong untilNanos = OptionalLong.empty();

  private long leftNanos;
  private long excusedNanos;
  private int pauses;

  /// Null unless the request has a place.
  private @Nullable Runnable release;

  Hold(Router router, Routable request) {
    this.router = router;
    this.request = request;
  }

  boolean hasTimeLeft() {
    long now = router.nanos();
    if (untilNanos.isEmpty()) {
      untilNanos = OptionalLong.of(request.sinceNanos() + router.holdTimeout().toNanos());
    }
    leftNanos = untilNanos.getAsLong() - now;
    return leftNanos > 0 && request.holds() && !request.deadline().hasPassed(now);
  }

  /// Gives back the time that a blocking query has waited on a working server, or it would fail in
  /// every slow election.
  ///
  /// @param limit for all such waits together
  void excuseWait(long nanos, Duration limit) {
    if (nanos >= ServerSearch.WAITED.toNanos() && excusedNanos + nanos < limit.toNanos()) {
      excusedNanos += nanos;
      untilNanos = OptionalLong.of(untilNanos.orElseThrow() + nanos);
    }
  }

  /// Leaves at least this time, or all of the timeout.
  void extendTo(Duration least) {
    long leastNanos = Math.min(least.toNanos(), router.holdTimeout().toNanos());
    if (leftNanos < leastNanos) {
      untilNanos = OptionalLong.of(router.nanos() + leastNanos);
    }
  }

  /// Leaves at most this time.
  void shortenTo(Duration most) {
    if (hasTimeLeft() && leftNanos > most.toNanos()) {
      untilNanos = OptionalLong.of(router.nanos() + most.toNanos());
    }
  }

  /// Pauses within the time that [#hasTimeLeft] has found. The request keeps its place until
  /// [#leave], so that newer ones cannot take it between two pauses.
  ///
  /// @param destination null for this agent
  /// @return fails if too many requests are waiting
  CompletableFuture<Void> pause(@Nullable Destination destination) {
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
    router.pause(destination, pauses++, Duration.ofNanos(leftNanos), () -> pause.complete(null));
    return pause;
  }

  void leave() {
    if (release != null) {
      release.run();
      release = null;
    }
  }
}
