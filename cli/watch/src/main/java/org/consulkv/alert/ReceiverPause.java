package org.consulkv.alert;

import java.time.Duration;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.watch.Delivery;

/// The time for which this agent sends nothing to the receiver of a shared watch. It counts from
/// when the agent has learned of a pause, so the clocks of agents need not agree.
///
/// Threading: thread-safe.
final class ReceiverPause {
  private final ClientClock clock;
  private long throttledUntilNanos;
  private long backoffUntilNanos;

  ReceiverPause(ClientClock clock) {
    this.clock = clock;
    throttledUntilNanos = clock.nanos();
    backoffUntilNanos = throttledUntilNanos;
  }

  /// Nothing shortens a pause that the receiver has asked for.
  synchronized void begin(Delivery delivery) {
    backoffUntilNanos = clock.nanos() + delivery.pause().toNanos();
    if (delivery.isThrottled() && backoffUntilNanos - throttledUntilNanos > 0) {
      throttledUntilNanos = backoffUntilNanos;
    }
  }

  synchronized void endBackoff() {
    backoffUntilNanos = clock.nanos();
  }

  synchronized Duration remaining() {
    long now = clock.nanos();
    return Duration.ofNanos(
        Math.max(0, Math.max(throttledUntilNanos - now, backoffUntilNanos - now)));
  }
}
