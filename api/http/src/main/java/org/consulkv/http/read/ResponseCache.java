package org.consulkv.http.read;

import io.netty.buffer.ByteBufAllocator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.http.listener.SharedBody;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.state.Indexed;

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

  private final BoundedCache<Object, Entry> entries;

  /// @param limitBytes limits the memory of queries and bodies together
  ResponseCache(LongSupplier limitBytes) {
    entries = new BoundedCache<>(limitBytes);
  }

  private record Entry(Object version, Indexed<? extends ReadResult<?>> answer) {}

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

      return (Indexed<ReadResult<T>>) known.answer;
    }
    Indexed<ReadResult<T>> answer = evaluation.get();
    long maxBytes = entries.limitBytes() / LIMIT_DIVISOR;
    SharedBody body = answer.value().shared(allocator, maxBytes);
    if (body == null) {
      return answer;
    }
    Indexed<ReadResult<T>> encoded = answer.map(result -> result.encodedAs(body));
    long weight = queryBytes + body.length() + OVERHEAD_BYTES;
    if (weight <= maxBytes) {
      entries.put(query, new Entry(version, encoded), weight);
    }
    return encoded;
  }

  /// The memory of all queries and bodies, in bytes.
  long sizeBytes() {
    return entries.usedBytes();
  }
}
