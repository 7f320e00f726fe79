package org.consulkv.consensus.ratis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;

/// Time of the last message from a leader. Ratis resets its own value with every failed election,
/// so a server without a leader would always report a recent contact.
///
/// Threading: thread-safe.
public final class LastContact {
  /// Reported by a server that has had no leader since it started: the age of its state is unknown.
  private static final Duration UNKNOWN = Duration.ofDays(365);

  private static final int KEPT_TERMS = 32;

  private final Clock clock;
  private volatile long nanos;

  /// The latest terms in which this server had a leader, the oldest first. Written under the lock.
  private volatile List<Silence> silences = List.of(new Silence(0, null));

  /// The time without a leader before the first contact with that of a term.
  ///
  /// @param length null if it is unknown, or earlier terms were forgotten
  private record Silence(long term, @Nullable Duration length) {}

  public LastContact(Clock clock) {
    this.clock = clock;
    this.nanos = clock.nanos() - UNKNOWN.toNanos();
  }

  /// Called when a message from the leader of a term arrived, or this server has become it.
  public void update(long term) {
    if (term > silences.getLast().term) {
      begin(term);
    }
    update();
  }

  private synchronized void begin(long term) {
    List<Silence> next = new ArrayList<>(silences);
    if (term > next.getLast().term) {
      Duration silence = elapsed();
      next.add(new Silence(term, silence.compareTo(UNKNOWN) < 0 ? silence : null));
      if (next.size() > KEPT_TERMS) {
        next.removeFirst();
        next.set(0, new Silence(next.getFirst().term, null));
      }
      silences = List.copyOf(next);
    }
  }

  /// Returns the total time without a leader between the leaders of two terms. Zero unless this
  /// server has run for all of it, and `term` is that of its last leader.
  public Duration silenceBetween(long afterTerm, long term) {
    List<Silence> known = silences;
    Duration total = Duration.ZERO;
    for (Silence silence : known) {
      if (silence.term > afterTerm) {
        if (silence.length == null) {
          return Duration.ZERO;
        }
        total = total.plus(silence.length);
      }
    }
    return known.getLast().term == term ? total : Duration.ZERO;
  }

  /// Called when this server stops leading.
  public void update() {
    nanos = clock.nanos();
  }

  public Duration elapsed() {
    return Duration.ofNanos(clock.nanos() - nanos);
  }
}
