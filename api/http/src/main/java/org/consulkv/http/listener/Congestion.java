package org.consulkv.http.listener;

import java.time.Duration;
import java.util.OptionalLong;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.Clock;

/// Decides whether an overload keeps requests from reaching their queues (ADR 0900).
///
/// An overloaded queue alone delays no renewal, because renewals skip it. They are at risk only if
/// the event loops fall behind: one of them or a new connection has waited for [#LATE]. The
/// listener is then _congested_, and shortens its backlog. That hides the delay, so from then on a
/// full backlog is evidence too: the kernel turns connections away. Pauses between TLS handshakes
/// fill the backlog even if the loops are idle, so that evidence ends after [#MAX_PACING].
///
/// Each piece of evidence is missed time for the [ExpiryGuard]. The congestion ends with the
/// overload, or after [#CALM] without evidence.
///
/// Threading: thread-safe; guarded by its own monitor.
public final class Congestion {
  static final Duration LATE = HttpLimits.SLOW_REFUSAL;
  static final Duration CALM = Duration.ofSeconds(2);
  static final Duration MAX_PACING = Duration.ofSeconds(10);

  private final Clock clock;
  private final ExpiryGuard expiry;
  private OptionalLong evidenceNanos = OptionalLong.empty();
  private long lateNanos;

  public Congestion(Clock clock, ExpiryGuard expiry) {
    this.clock = clock;
    this.expiry = expiry;
  }

  long nanos() {
    return clock.nanos();
  }

  /// Reports how long a new connection or a task has waited for an event loop.
  void waited(Duration time) {
    if (time.compareTo(LATE) >= 0) {
      noteLate();
      record(time);
    }
  }

  /// Reports that the short backlog was full.
  void overflowed() {
    record(Duration.ZERO);
  }

  /// Reports the same for a listener that pauses between its accepts.
  synchronized void overflowedWhilePacing() {
    if (clock.nanos() - lateNanos < MAX_PACING.toNanos()) {
      record(Duration.ZERO);
    } else {
      expiry.missed(Duration.ZERO);
    }
  }

  private synchronized void noteLate() {
    lateNanos = clock.nanos();
  }

  private synchronized void record(Duration waited) {
    evidenceNanos = OptionalLong.of(clock.nanos());
    expiry.missed(waited);
  }

  synchronized boolean isPresent() {
    return evidenceNanos.isPresent() && clock.nanos() - evidenceNanos.getAsLong() < CALM.toNanos();
  }
}
