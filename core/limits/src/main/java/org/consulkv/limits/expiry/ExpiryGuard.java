package org.consulkv.limits.expiry;

import java.time.Duration;
import org.consulkv.ports.Timers;

/// Keeps a TTL from expiring because of a fault of its receiver (ADR 0880). A missing renewal
/// proves nothing about its sender while this process was paused or overloaded. Such _missed time_
/// does not count towards the TTL of a session, a key or a check, up to [#MAX_EXTENSION] between
/// two renewals.
///
/// Threading: thread-safe. No method blocks.
public interface ExpiryGuard {
  Duration MAX_EXTENSION = Duration.ofSeconds(60);

  /// Extends nothing. For tests that move the clock, which would look like a pause.
  ExpiryGuard NONE = new ExpiryGuard() {};

  /// Reports that a renewal or a heartbeat has waited for this time until now, or was refused after
  /// it. That time and the next second are missed. Any agent may call it, for each request: reports
  /// that overlap count once. The leader fetches those of the other servers.
  default void missed(Duration waited) {}

  /// Returns the length of the latest period of missed time; zero if it has ended longer ago.
  default Duration lastMissed(Duration within) {
    return Duration.ZERO;
  }

  /// Returns the time after which to ask again about a TTL that has passed; zero if it expires now.
  ///
  /// @param overdue the time since it has passed
  default Duration remaining(Duration ttl, Duration overdue) {
    return Duration.ZERO;
  }

  /// Looks for pauses of this process until the result is cancelled. That needs a periodic timer,
  /// so watch only while something can expire.
  default Timers.Scheduled watch() {
    return () -> {};
  }

  /// Registers an action that runs twice a second while anything is [watched][#watch].
  default void onTick(Runnable action) {}

  /// Returns timers for TTLs. They [#watch] while a task waits, and extend its delay.
  default Timers extending(Timers timers) {
    return timers;
  }
}
