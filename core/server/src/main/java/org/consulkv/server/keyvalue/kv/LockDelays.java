package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Clock;
import org.consulkv.state.kv.Key;
import org.jspecify.annotations.Nullable;

/// Keys that cannot be locked for a time because their session was invalidated. The delay lets a
/// client that lost its session without noticing stop its work before another one starts. So a
/// delay never ends early, however many others there are.
///
/// Delays are kept in each server's memory and measured with its monotonic clock. They are not
/// written to the log, because the clocks of two servers cannot be compared.
///
/// Threading: guarded by its own lock.
public final class LockDelays {
  /// Longer delays are reported as given, but shortened to this.
  private static final Duration MAX_DELAY = Duration.ofSeconds(60);

  private static final int MAX_KEY_BYTES = 128;

  private final Clock clock;
  private final int limit;

  /// The ends of the delays of single keys, in the order of their starts. They are sorted into
  /// [#byFirstKey] only at the limit, which spares the apply thread that work for most sessions.
  private final SequencedMap<Key, Long> unsorted = new LinkedHashMap<>();

  private final TreeMap<Key, Delay> byFirstKey = new TreeMap<>();
  private final TreeSet<Delay> byEnd = new TreeSet<>();

  /// Applies to a range of keys, which is one key unless the limit was reached. Ranges are
  /// disjoint.
  private record Delay(Key first, Key last, long untilNanos) implements Comparable<Delay> {
    Delay union(Delay other) {
      return new Delay(
          Collections.min(List.of(first, other.first)),
          Collections.max(List.of(last, other.last)),
          Collections.max(List.of(this, other)).untilNanos);
    }

    @Override
    public int compareTo(Delay other) {
      int order = Long.signum(untilNanos - other.untilNanos);
      return order != 0 ? order : first.compareTo(other.first);
    }
  }

  /// @param limit maximum number of delays; beyond it, a key shares the delay of the most similar
  ///   key, which then also applies to the keys between the two
  public LockDelays(Clock clock, int limit) {
    this.clock = clock;
    this.limit = limit;
  }

  /// Starts the delay of a key whose session was invalidated.
  public synchronized void start(Key locked, Duration delay) {
    if (delay.isZero() || delay.isNegative()) {
      return;
    }
    long nowNanos = clock.nanos();
    removeDue(nowNanos);
    Key key = shortened(locked);
    long untilNanos = nowNanos + (delay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : delay).toNanos();
    if (unsorted.size() + byEnd.size() < limit) {
      Long former = unsorted.remove(key);
      unsorted.put(key, former != null && former - untilNanos > 0 ? former : untilNanos);
      return;
    }
    while (!unsorted.isEmpty()) {
      Map.Entry<Key, Long> oldest = unsorted.pollFirstEntry();
      if (oldest.getValue() - nowNanos > 0) {
        sortIn(oldest.getKey(), oldest.getValue());
      }
    }
    sortIn(key, untilNanos);
  }

  private void sortIn(Key key, long untilNanos) {
    Delay added = new Delay(key, key, untilNanos);
    Delay shared = covering(key);
    if (shared == null && byEnd.size() >= limit) {
      shared = nearest(key);
    }
    if (shared != null) {
      remove(shared);
      added = added.union(shared);
    }
    byFirstKey.put(added.first(), added);
    byEnd.add(added);
  }

  /// Whether the key cannot be locked now.
  public synchronized boolean isActive(Key key) {
    long nowNanos = clock.nanos();
    removeDue(nowNanos);
    if (unsorted.isEmpty() && byEnd.isEmpty()) {
      return false;
    }
    Key stored = shortened(key);
    Long untilNanos = unsorted.get(stored);
    return (untilNanos != null && untilNanos - nowNanos > 0) || covering(stored) != null;
  }

  /// Replaces the end of a long key by a hash. A delay outlasts its key, whose memory is then no
  /// longer counted.
  private static Key shortened(Key key) {
    Bytes whole = key.encoded();
    if (whole.length() <= MAX_KEY_BYTES) {
      return key;
    }
    Bytes hash = Bytes.utf8(UUID.nameUUIDFromBytes(whole.shared()).toString());
    return new Key(whole.slice(0, MAX_KEY_BYTES).concat(hash));
  }

  /// Ends all delays.
  public synchronized void clear() {
    unsorted.clear();
    byFirstKey.clear();
    byEnd.clear();
  }

  private @Nullable Delay covering(Key key) {
    Delay before = value(byFirstKey.floorEntry(key));
    return before != null && before.last().compareTo(key) >= 0 ? before : null;
  }

  private @Nullable Delay nearest(Key key) {
    Delay before = value(byFirstKey.floorEntry(key));
    Delay after = value(byFirstKey.ceilingEntry(key));
    if (before == null || after == null) {
      return before == null ? after : before;
    }
    return commonPrefix(key, before.last()) >= commonPrefix(key, after.first()) ? before : after;
  }

  private static int commonPrefix(Key one, Key other) {
    return Arrays.mismatch(one.encoded().shared(), other.encoded().shared());
  }

  private static @Nullable Delay value(Map.@Nullable Entry<Key, Delay> entry) {
    return entry == null ? null : entry.getValue();
  }

  private void removeDue(long nowNanos) {
    while (!unsorted.isEmpty() && unsorted.firstEntry().getValue() - nowNanos <= 0) {
      unsorted.pollFirstEntry();
    }
    while (!byEnd.isEmpty() && byEnd.first().untilNanos() - nowNanos <= 0) {
      remove(byEnd.first());
    }
  }

  private void remove(Delay delay) {
    byEnd.remove(delay);
    byFirstKey.remove(delay.first());
  }
}
