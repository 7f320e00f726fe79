package org.consulkv.protocol.lock;

import java.time.Duration;

/// The time for which a session or a lock may be trusted, and when to confirm it again. It counts
/// from the moment at which the last confirmed request was sent, because the servers' time started
/// later.
///
/// @param term how long a confirmation lasts
/// @param interval after this time the next one is due
/// @param isOpen false before the first confirmation, and after a known loss
public record Lease(Duration term, Duration interval, boolean isOpen, long sentNanos) {
  public enum State {
    /// Not granted yet, given up, or known to be lost.
    CLOSED,
    FRESH,
    /// Still trusted, but the next confirmation is due.
    DUE,
    EXPIRED
  }

  public static Lease closed(Duration term, Duration interval) {
    return new Lease(term, interval, false, 0);
  }

  /// A response that a later one has overtaken changes nothing.
  public Lease confirmed(long requestNanos) {
    return isOpen && requestNanos - sentNanos < 0
        ? this
        : new Lease(term, interval, true, requestNanos);
  }

  public Lease close() {
    return new Lease(term, interval, false, sentNanos);
  }

  public State state(long nowNanos) {
    if (!isOpen) {
      return State.CLOSED;
    } else if (remaining(nowNanos).isNegative()) {
      return State.EXPIRED;
    }
    return untilDue(nowNanos).isNegative() ? State.DUE : State.FRESH;
  }

  public boolean isTrusted(long nowNanos) {
    State state = state(nowNanos);
    return state == State.FRESH || state == State.DUE;
  }

  /// Negative after the term, and zero while it is closed.
  public Duration remaining(long nowNanos) {
    return isOpen ? term.minusNanos(nowNanos - sentNanos) : Duration.ZERO;
  }

  public Duration untilDue(long nowNanos) {
    return interval.minusNanos(nowNanos - sentNanos);
  }
}
