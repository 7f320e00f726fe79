package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Caches responses by the bytes of the query, for one version of the data that they were made
/// from.
///
/// Threading: confined to one event loop.
final class AnswerCache {
  /// The data that responses are made from.
  ///
  /// @param caller whose permissions they have
  /// @param lastChange of anything that responses depend on
  record Version(Zone zone, Caller caller, Indexed<Long> lastChange) {}

  private static final int ID_BYTES = 2;

  private final BoundedCache<Key, DnsResponse> answers =
      new BoundedCache<>(DnsLimits::cachedBytes, DnsLimits.CACHED_ANSWERS);
  private final Key probe = new Key(new byte[DnsLimits.QUERY_BYTES]);
  private @Nullable Version version;

  /// Selects the version of the data that later calls refer to. Empties the cache if it is another
  /// one.
  @SuppressWarnings("ReferenceEquality") // each reload creates a new zone
  void setVersion(Zone zone, Caller caller, Indexed<Long> lastChange) {
    Version held = version;
    if (held == null
        || held.zone() != zone
        || !held.caller().isResolvedAs(caller)
        || !held.lastChange().equals(lastChange)) {
      answers.clear();
      version = new Version(zone, caller, lastChange);
    }
  }

  /// Returns the response to a query with the same bytes after the id.
  @Nullable DnsResponse find(ByteBuf message, boolean tcp) {
    int length = message.readableBytes() - ID_BYTES;
    if (length <= 0 || length > probe.bytes.length) {
      return null;
    }
    message.getBytes(message.readerIndex() + ID_BYTES, probe.bytes, 0, length);
    probe.set(length, tcp);
    return answers.get(probe);
  }

  void put(byte[] message, boolean tcp, DnsResponse response) {
    int length = message.length - ID_BYTES;
    if (length > DnsLimits.QUERY_BYTES || !answers.fits(response.bytes())) {
      return;
    }

    Key key = new Key(Arrays.copyOfRange(message, ID_BYTES, message.length));
    key.set(length, tcp);
    answers.put(key, response, (long) response.bytes() + length);
  }

  /// The bytes of a query. The object for look-ups is reused; those in the map do not change.
  private static final class Key implements Comparable<Key> {
    private final byte[] bytes;
    private int length;
    private boolean tcp;
    private int hash;

    Key(byte[] bytes) {
      this.bytes = bytes;
    }

    void set(int newLength, boolean overTcp) {
      length = newLength;
      tcp = overTcp;
      int sum = overTcp ? 1 : 0;
      for (int i = 0; i < newLength; i++) {
        sum = 31 * sum + bytes[i];
      }
      hash = sum;
    }

    @Override
    public int compareTo(Key other) {
      return Arrays.compare(bytes, 0, length, other.bytes, 0, other.length);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key
          && hash == key.hash
          && tcp == key.tcp
          && Arrays.equals(bytes, 0, length, key.bytes, 0, key.length);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
