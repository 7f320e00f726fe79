package org.consulkv.server.kv;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import org.consulkv.runtime.Clock;
import org.consulkv.state.kv.Key;

/// Keys that cannot be locked for a time because their session was invalidated. The delay lets a
/// client that lost its session without noticing stop its work before another one starts.
///
/// Delays are kept in each server's memory and measured with its monotonic clock. They are not
/// written to the log, because the clocks of two servers cannot be compared.
///
/// Threading: guarded by its own lock.
public final class LockDelays {
  /// Longer delays are reported as given, but shortened to this.
  private static final Duration MAX_DELAY = Duration.ofSeconds(60);

  private final Clock clock;
  private final int limit;
  private final Map<Key, Long> untilNanos = new HashMap<>();
  private final PriorityQueue<Delay> order =
      new PriorityQueue<>((a, b) -> Long.signum(a.untilNanos() - b.untilNanos()));

  private record Delay(Key key, long untilNanos) {}

  /// @param limit maximum number of keys; beyond it, the delays that are due first end early
  public LockDelays(Clock clock, int limit) {
    this.clock = clock;
    this.limit = limit;
  }

  /// Starts the delay of a key whose session was invalidated.
  public synchronized void start(Key key, Duration delay) {
    if (delay.isZero() || delay.isNegative()) {
      return;
    }
    Duration effective = delay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : delay;
    long until = clock.nanos() + effective.toNanos();
    untilNanos.put(key, until);
    order.add(new Delay(key, until));
    removeDue(clock.nanos());
  }

  /// Whether the key cannot be locked now.
  public synchronized boolean isActive(Key key) {
    if (untilNanos.isEmpty()) {
      return false;
    }
    removeDue(clock.nanos());
    return untilNanos.containsKey(key);
  }

  /// Ends all delays.
  public synchronized void clear() {
    untilNanos.clear();
    order.clear();
  }

  private void removeDue(long nowNanos) {
    Delay first = order.peek();
    while (first != null && (first.untilNanos() - nowNanos <= 0 || order.size() > limit)) {
      order.remove();
      untilNanos.remove(first.key(), first.untilNanos());
      first = order.peek();
    }
  }
}
