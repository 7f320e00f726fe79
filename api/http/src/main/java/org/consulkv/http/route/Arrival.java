package org.consulkv.http.route;

import java.time.Duration;

/// What is known about the timeliness of a request, as of the last
/// [GatewayPasses#detectAbandonment].
///
/// @param turnWaitNanos how long it has waited in the [WriteOrder]. That is no part of its delay or
///   age, which would make it look older than the writes before it
/// @param delay how long it had waited in this agent; zero unless its client may have given up
/// @param isAbandoned whether this agent's client had left
public record Arrival(long turnWaitNanos, Duration delay, boolean isAbandoned) {
  /// Hardly any client gives up sooner. Shorter delays are too close to those between agents to
  /// order requests by.
  private static final Duration MIN_DELAY = Duration.ofMillis(500);

  static final Arrival PROMPT = new Arrival(0, Duration.ZERO, false);

  /// Whether the request is abandoned or has a delay, so that its client may have sent a newer one.
  public boolean isLate() {
    return isAbandoned || delay.isPositive();
  }

  Arrival afterTurn(long waitNanos) {
    return new Arrival(waitNanos, delay, isAbandoned);
  }

  /// For a write that has waited for a later one. It keeps its true age, for which it is refused.
  ///
  /// @param waited how long it had been in this agent when its handler was called
  Arrival overtaken(Duration waited) {
    return new Arrival(0, waited, isAbandoned);
  }

  /// @param sinceArrival how long the request has been in this agent
  Arrival observed(Duration sinceArrival, boolean hasClientLeft) {
    Duration waited = sinceArrival.minusNanos(turnWaitNanos);
    Duration known = waited.compareTo(MIN_DELAY) >= 0 ? waited : delay;
    return known.isZero() && !hasClientLeft && !isAbandoned
        ? this
        : new Arrival(turnWaitNanos, known, hasClientLeft);
  }
}
