package org.consulkv.gossip.swim;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// The time after which a suspect is declared dead. It starts long and shrinks with each
/// independent confirmation, so that a single member with a slow connection does little harm.
///
/// Threading: confined to the gossip loop.
///
/// @see "Lifeguard, section IV.B, local health aware suspicion"
final class Suspicion {
  private final long sinceNanos;
  private final Duration min;
  private final Duration max;
  private final int expected;
  private final Set<String> accusers = new HashSet<>();
  private int confirmations;

  /// @param expected the number of confirmations after which the time has shrunk to `min`; with 0
  ///   it is `min` from the start
  Suspicion(String accuser, long sinceNanos, Duration min, Duration max, int expected) {
    this.sinceNanos = sinceNanos;
    this.min = min;
    this.max = max;
    this.expected = expected;
    accusers.add(accuser);
  }

  /// Another member suspects this one, too.
  ///
  /// @return whether this is a new confirmation, which is then broadcast
  boolean confirm(String accuser) {
    if (confirmations >= expected || !accusers.add(accuser)) {
      return false;
    }
    confirmations++;
    return true;
  }

  /// Whether fewer members than expected confirmed the suspicion.
  boolean lacksConfirmations() {
    return confirmations < expected;
  }

  /// When the suspect is declared dead.
  long endNanos() {
    return sinceNanos + timeout().toNanos();
  }

  private Duration timeout() {
    if (expected < 1) {
      return min;
    }
    double share = Math.log(confirmations + 1.0) / Math.log(expected + 1.0);
    long shrunk = (long) (max.toMillis() - share * (max.toMillis() - min.toMillis()));
    return Duration.ofMillis(Math.max(shrunk, min.toMillis()));
  }
}
