package org.consulkv.dns.forward;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.HeapShare;
import org.consulkv.server.access.Caller;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Caches a server's responses to forwarded questions about services, for all agents together and
/// until the catalog changes. Building one visits every instance, and writing it only a few.
///
/// Threading: guarded by its own lock; a response is written under the lock of that response.
final class ServiceResponses {
  private final Map<Bytes, Entry> entries = new HashMap<>();
  private long bytes;

  private record Entry(Caller caller, Indexed<Long> lastChange, DnsResponse response) {}

  /// Returns the message for the client.
  ///
  /// @param lastChange of the catalog, from before `build` runs
  Bytes answer(
      ForwardedQuestion asked,
      Caller caller,
      Indexed<Long> lastChange,
      Supplier<DnsResponse> build) {
    Bytes key = DnsCalls.ASK.encodeRequest(asked.anonymous());
    Entry entry = find(key);
    if (entry == null
        || !entry.caller().isResolvedAs(caller)
        || !entry.lastChange().equals(lastChange)) {
      entry = new Entry(caller, lastChange, build.get());
      put(key, entry);
    }
    synchronized (entry.response()) {
      return entry.response().written(asked.message(), ThreadLocalRandom.current());
    }
  }

  private synchronized @Nullable Entry find(Bytes key) {
    return entries.get(key);
  }

  private synchronized void put(Bytes key, Entry entry) {
    long added = (long) key.length() + entry.response().bytes();
    // The records are objects, which need several times their encoded size.
    if (entries.size() >= DnsLimits.CACHED_ANSWERS
        || 4 * (bytes + added) > HeapShare.DNS_AGENT_CACHE.bytes()) {
      entries.clear();
      bytes = 0;
    }
    Entry replaced = entries.put(key, entry);
    bytes += added - (replaced == null ? 0 : key.length() + replaced.response().bytes());
  }
}
