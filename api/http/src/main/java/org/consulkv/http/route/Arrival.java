package org.consulkv.http.route;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The place of a request among those of its client: its turn in the [WriteOrder], how long it has
/// waited, and whether the client is still there.
///
/// Threading: as its [ApiRequest].
public final class Arrival {
  /// Hardly any client gives up sooner. Shorter delays are too close to those between agents to
  /// order requests by.
  private static final Duration MIN_DELAY = Duration.ofMillis(500);

  private final ApiRequest request;
  private boolean isAbandoned;
  private Duration delay = Duration.ZERO;

  /// Null unless it is a write of this agent's own client, whose order is kept.
  private WriteOrder.@Nullable Turn turn;

  /// No part of its delay or age, which would make it look older than the writes before it.
  private long turnWaitNanos;

  Arrival(ApiRequest request) {
    this.request = request;
  }

  /// Runs a step on the event loop, when the writes that must precede this one are answered.
  void inTurn(Runnable step) {
    Route route = request.route();
    if (route.has(Route.Trait.ORDERED) || route.has(Route.Trait.PRESENCE)) {
      measureDelay(); // a reset closes the socket as soon as this request has been read
    }
    WriteSubjects subjects = route.subjects();
    if (subjects != null && request.origin().isEmpty()) {
      boolean mayGiveUp = subjects.mayGiveUp().test(request);
      WriteOrder order = request.api().writeOrder;
      turn =
          order.enter(
              request.effectiveToken(),
              mayGiveUp,
              subjects.of(request),
              () -> RequestBudget.knownCallerId(request),
              request.exchange().bodyLength());
    }
    if (turn == null || turn.start().state() == Future.State.SUCCESS) {
      step.run();
      return;
    }
    request.follow(
        turn.start(),
        _ -> {
          turnWaitNanos = request.nanosHere();
          step.run();
        });
  }

  void answered() {
    if (turn != null) {
      turn.end();
    }
  }

  /// The last result of [#detectAbandonment]; false without one.
  public boolean isAbandoned() {
    return isAbandoned;
  }

  /// How long the request had waited in this agent at the last [#detectAbandonment]; zero unless
  /// its client may have given up.
  public Duration delay() {
    return delay;
  }

  /// Whether the request is abandoned or has a delay, so that its client may have sent a newer one.
  public boolean isLate() {
    return isAbandoned || delay.isPositive();
  }

  /// Finds out the [#delay], and whether this agent's client has left by now. Completes on the
  /// event loop. A request that has waited in a frozen agent is read before the end of its
  /// connection. So the event loop first polls its sockets again, as it does before a task that
  /// another task has scheduled.
  public CompletableFuture<Boolean> detectAbandonment() {
    var result = new CompletableFuture<Boolean>();
    EventLoop loop = request.exchange().loop();
    Runnable test =
        () -> {
          isAbandoned = request.origin().isEmpty() && request.exchange().hasClientLeft();
          measureDelay();
          result.complete(isAbandoned);
        };
    loop.execute(() -> {
      var _ = loop.schedule(test, 0, TimeUnit.NANOSECONDS);
    });
    return result;
  }

  private void measureDelay() {
    Duration waited = request.exchange().sinceArrival().minusNanos(turnWaitNanos);
    if (waited.compareTo(MIN_DELAY) >= 0) {
      delay = waited;
    }
  }

  Duration age() {
    return request.exchange().age().plus(delay).plusNanos(request.nanosHere() - turnWaitNanos);
  }
}
