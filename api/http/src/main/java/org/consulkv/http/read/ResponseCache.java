package org.consulkv.http.read;

import io.netty.buffer.ByteBufAllocator;
import java.util.Iterator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consulkv.http.listener.SharedBody;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Caches encoded responses to recent queries. A response is valid while the part of the state that
/// the query names as its version is the same object, so clients never get an outdated one.
///
/// Versions are compared by identity, because equal indexes can mean other data after a restore.
/// Evicting when a watch fires would be too late: the new state is visible before that.
///
/// Threading: thread-safe. Two threads may evaluate the same query at the same time.
final class ResponseCache {
  /// Responses that would use more than 1/8 of the limit are not cached.
  private static final int LIMIT_DIVISOR = 8;

  /// Estimated memory of an entry in addition to its query and body.
  private static final int OVERHEAD_BYTES = 1024;

  private final long limitBytes;
  private final ConcurrentHashMap<Object, Entry> entries = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();

  /// @param limitBytes limits the memory of queries and bodies together
  ResponseCache(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  private static final class Entry {
    private final Object version;
    private final Indexed<? extends ReadResult<?>> answer;
    private final long weight;
    private volatile boolean used;

    Entry(Object version, Indexed<? extends ReadResult<?>> answer, long weight) {
      this.version = version;
      this.answer = answer;
      this.weight = weight;
    }
  }

  /// Returns the response for this version, evaluated if the cached one is outdated.
  ///
  /// @param queryBytes estimated memory of the query
  /// @param version the part of the snapshot that the result depends on
  @SuppressWarnings({"unchecked", "ReferenceEquality"}) // equal queries are records of one type
  <T> Indexed<ReadResult<T>> get(
      Object query,
      long queryBytes,
      Object version,
      ByteBufAllocator allocator,
      Supplier<Indexed<ReadResult<T>>> evaluation) {
    Entry known = entries.get(query);
    if (known != null && known.version == version) {
      if (!known.used) {
        known.used = true;
      }
      return (Indexed<ReadResult<T>>) known.answer;
    }
    Indexed<ReadResult<T>> answer = evaluation.get();
    SharedBody body = answer.value().shared(allocator, limitBytes / LIMIT_DIVISOR);
    if (body == null) {
      return answer;
    }
    long weight = queryBytes + body.length() + answer.value().valueBytes() + OVERHEAD_BYTES;
    if (weight <= limitBytes / LIMIT_DIVISOR) {
      put(query, new Entry(version, answer, weight));
    }
    return answer;
  }

  private void put(Object query, Entry entry) {
    Entry before = entries.put(query, entry);
    long total = bytes.addAndGet(entry.weight - (before == null ? 0 : before.weight));
    if (total > limitBytes) {
      evict();
    }
  }

  /// Removes entries until a quarter of the memory is free, beginning with those that were not used
  /// since the last eviction.
  private synchronized void evict() {
    for (int round = 0; round < 2; round++) {
      Iterator<java.util.Map.Entry<Object, Entry>> all = entries.entrySet().iterator();
      while (all.hasNext() && bytes.get() > limitBytes * 3 / 4) {
        java.util.Map.Entry<Object, Entry> next = all.next();
        if (next.getValue().used && round == 0) {
          next.getValue().used = false;
        } else {
          remove(next.getKey(), next.getValue());
        }
      }
    }
  }

  private void remove(Object query, @Nullable Entry entry) {
    if (entry != null && entries.remove(query, entry)) {
      bytes.addAndGet(-entry.weight);
    }
  }

  /// The memory of all queries and bodies, in bytes.
  long sizeBytes() {
    return bytes.get();
  }
}
