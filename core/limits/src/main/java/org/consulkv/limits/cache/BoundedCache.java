package org.consulkv.limits.cache;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.consulkv.base.collection.OrderedKey;
import org.jspecify.annotations.Nullable;

/// A map that is limited in bytes and in entries. It evicts the oldest entry that was not read
/// since it was last considered (the CLOCK approximation of LRU), during [#put].
///
/// The entry that is being put, and those that are in use, are never evicted, even beyond the
/// limits. Ask [#fits] first if a value is optional.
///
/// Threading: thread-safe. [#get] takes no lock; changes are guarded by its own monitor.
public final class BoundedCache<K, V> {
  private final LongSupplier limitBytes;
  private final int maxEntries;
  private final Predicate<V> isInUse;
  private final Map<OrderedKey, Entry<K, V>> byKey = new ConcurrentHashMap<>();

  /// The next candidate for eviction is the first.
  private final SequencedSet<Entry<K, V>> order = new LinkedHashSet<>();

  private long usedBytes;

  private static final class Entry<K, V> {
    final K key;
    final V value;
    final long bytes;
    volatile boolean wasRead;

    Entry(K key, V value, long bytes) {
      this.key = key;
      this.value = value;
      this.bytes = bytes;
    }
  }

  /// @param limitBytes read at each change, because a share shrinks when another agent starts
  /// @param isInUse called during [#put], with the monitor held
  public BoundedCache(LongSupplier limitBytes, int maxEntries, Predicate<V> isInUse) {
    this.limitBytes = limitBytes;
    this.maxEntries = maxEntries;
    this.isInUse = isInUse;
  }

  public BoundedCache(LongSupplier limitBytes, int maxEntries) {
    this(limitBytes, maxEntries, _ -> false);
  }

  public BoundedCache(LongSupplier limitBytes) {
    this(limitBytes, Integer.MAX_VALUE);
  }

  /// Returns a value, and protects it from the next eviction.
  public @Nullable V get(K key) {
    Entry<K, V> entry = byKey.get(new OrderedKey(key));
    if (entry == null) {
      return null;
    }
    if (!entry.wasRead) {
      entry.wasRead = true;
    }
    return entry.value;
  }

  /// Returns a value, and makes it the last to be evicted. This takes the lock, and gives the exact
  /// order of use to a cache whose evictions are costly.
  public synchronized @Nullable V touch(K key) {
    Entry<K, V> entry = byKey.get(new OrderedKey(key));
    if (entry == null) {
      return null;
    }
    order.addLast(entry);
    return entry.value;
  }

  /// Returns a value without protecting it.
  public @Nullable V peek(K key) {
    Entry<K, V> entry = byKey.get(new OrderedKey(key));
    return entry == null ? null : entry.value;
  }

  /// Whether an entry of this size is within the limit.
  public boolean fits(long bytes) {
    return bytes <= limitBytes();
  }

  /// Adds or replaces an entry. Put a value again when its size has changed.
  ///
  /// @param bytes the memory of the key and the value
  /// @return the values of other keys that were evicted
  public synchronized List<V> put(K key, V value, long bytes) {
    var added = new Entry<>(key, value, bytes);
    forget(byKey.put(new OrderedKey(key), added));
    usedBytes += bytes;
    long limit = limitBytes();
    List<V> evicted = isOver(limit) ? evict(limit) : List.of();
    order.add(added);
    return evicted;
  }

  /// Returns the value of a key, which is created and put if there is none. Evicted values are
  /// dropped.
  public synchronized V computeIfAbsent(K key, long bytes, Function<K, V> create) {
    V value = get(key);
    if (value == null) {
      value = create.apply(key);
      put(key, value, bytes);
    }
    return value;
  }

  /// The entry that is being put is not in `order` yet. Returns the value that eviction would take
  /// next, for a caller that limits several caches together. The cache must not be empty.
  public synchronized V nextToEvict() {
    for (int left = order.size(); left > 0 && order.getFirst().wasRead; left--) {
      order.getFirst().wasRead = false;
      order.addLast(order.getFirst());
    }
    return order.getFirst().value;
  }

  private boolean isOver(long limit) {
    return usedBytes > limit || order.size() >= maxEntries;
  }

  /// The first round spares the entries that were read, the second only those in use.
  private List<V> evict(long limit) {
    List<V> evicted = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      for (int left = order.size(); left > 0 && isOver(limit); left--) {
        Entry<K, V> oldest = order.getFirst();
        if ((oldest.wasRead && round == 0) || isInUse.test(oldest.value)) {
          oldest.wasRead = false;
          order.addLast(oldest);
        } else {
          remove(oldest.key);
          evicted.add(oldest.value);
        }
      }
    }
    return evicted;
  }

  public synchronized void remove(K key) {
    forget(byKey.remove(new OrderedKey(key)));
  }

  private void forget(@Nullable Entry<K, V> entry) {
    if (entry != null) {
      order.remove(entry);
      usedBytes -= entry.bytes;
    }
  }

  public synchronized void clear() {
    byKey.clear();
    order.clear();
    usedBytes = 0;
  }

  /// Returns a copy of all values, the next candidate for eviction first.
  public synchronized List<V> values() {
    return order.stream().map(entry -> entry.value).toList();
  }

  public synchronized int size() {
    return order.size();
  }

  public synchronized long usedBytes() {
    return usedBytes;
  }

  public long limitBytes() {
    return limitBytes.getAsLong();
  }
}
