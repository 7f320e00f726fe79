package org.consulkv.consensus.ratis;

import java.time.Duration;

/// Time of the last message from a leader. Ratis resets its own value with every failed election,
/// so a server without a leader would always report a recent contact.
///
/// Threading: thread-safe.
public final class LastContact {
  /// Reported by a server that has had no leader since it started: the age of its state is unknown.
  private static final Duration UNKNOWN = Duration.ofDays(365);

  private volatile long nanos = System.nanoTime() - UNKNOWN.toNanos();

  private volatile Silence last = new Silence(0, Duration.ZERO);

  /// The time without a leader before the first contact with that of a term.
  private record Silence(long term, Duration length) {}

  /// Called when a message from the leader of a term arrived, or this server has become it.
  public void update(long term) {
    if (term > last.term) {
      Duration silence = elapsed();
      last = new Silence(term, silence.compareTo(UNKNOWN) < 0 ? silence : Duration.ZERO);
    }
    update();
  }

  /// Zero unless this server had a leader before, and the term is that of its last one.
  public Duration silenceBefore(long term) {
    Silence known = last;
    return known.term == term ? known.length : Duration.ZERO;
  }

  /// Called when this server stops leading.
  public void update() {
    nanos = System.nanoTime();
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
