package org.consulkv.gossip.serf;

/// Orders the events of a pool without synchronized clocks: if one event can have caused another,
/// the other has the higher time.
///
/// Threading: confined to the gossip loop.
///
/// @see "Lamport: Time, Clocks, and the Ordering of Events in a Distributed System, 1978"
final class LamportClock {
  private long time = 1;

  /// The time of the next event of this member.
  long time() {
    return time;
  }

  /// Advances the clock beyond a time that another member used.
  ///
  /// @return false if the time is negative, or so high that the clock could overflow; whatever has
  ///   such a time must be ignored
  boolean witness(long seen) {
    if (seen < 0 || seen >= Long.MAX_VALUE / 2) {
      return false;
    }
    time = Math.max(time, seen + 1);
    return true;
  }
}
