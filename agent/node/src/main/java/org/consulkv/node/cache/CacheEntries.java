package org.consulkv.node.cache;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import org.consulkv.node.cache.Fetcher.FetchResult;
import org.jspecify.annotations.Nullable;

/// The cached answers, in the order of their last read.
///
/// Threading: guarded by the cache's lock.
final class CacheEntries<A> {
  private final CacheLimits limits;
  private final LinkedHashMap<Object, CacheEntry<A>> byKey = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  CacheEntries(CacheLimits limits) {
    this.limits = limits;
  }

  /// Returns an entry and marks it as read.
  @Nullable CacheEntry<A> read(Object key) {
    return byKey.get(key);
  }

  void add(CacheEntry<A> entry) {
    byKey.put(entry.key, entry);
    bytes += entry.bytes();
  }

  void remove(CacheEntry<A> entry) {
    if (byKey.remove(entry.key, entry)) {
      bytes -= entry.bytes();
    }
  }

  void hold(CacheEntry<A> entry, FetchResult<A> fetched, long nowNanos) {
    bytes -= entry.bytes();
    entry.hold(fetched, nowNanos);
    bytes += entry.bytes();
  }

  /// Removes the entries that were not read for the longest time, until the rest is within the
  /// limits.
  List<CacheEntry<A>> takeExcess() {
    List<CacheEntry<A>> taken = new ArrayList<>();
    Iterator<CacheEntry<A>> oldest = byKey.values().iterator();
    while ((byKey.size() > limits.entries() || bytes > limits.bytes()) && oldest.hasNext()) {
      CacheEntry<A> entry = oldest.next();
      oldest.remove();
      bytes -= entry.bytes();
      taken.add(entry);
    }
    return taken;
  }

  /// Removes the entries that have not been read for a long time.
  List<CacheEntry<A>> takeUnread(long nowNanos) {
    List<CacheEntry<A>> taken =
        byKey.values().stream()
            .filter(entry -> leftNanos(entry, nowNanos) <= 0 && entry.waiters.isEmpty())
            .toList();
    taken.forEach(this::remove);
    return taken;
  }

  /// The time until the next entry can be removed.
  long nextNanos(long nowNanos) {
    return byKey.values().stream()
        .mapToLong(entry -> leftNanos(entry, nowNanos))
        .filter(left -> left > 0)
        .min()
        .orElse(limits.unread().toNanos());
  }

  private long leftNanos(CacheEntry<A> entry, long nowNanos) {
    return limits.unread().toNanos() - (nowNanos - entry.readNanos);
  }

  List<CacheEntry<A>> takeAll() {
    List<CacheEntry<A>> all = List.copyOf(byKey.values());
    byKey.clear();
    bytes = 0;
    return all;
  }

  int size() {
    return byKey.size();
  }
}
