package org.consulkv.dns.forward;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.forward.DnsCalls.DnsMessage;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Caches a server's responses to forwarded questions about services, for all agents together and
/// until the catalog changes. Building one visits every instance, and writing it only a few.
///
/// If answers of any age are allowed, a large response outlasts changes for a time proportional to
/// its size, so that a service that keeps changing is not evaluated for every question. No response
/// outlasts a change of permissions or a restore.
///
/// Threading: guarded by its own lock; a response is written under the lock of that response.
final class ServiceResponses {
  private static final int LARGE_CHOICES = 256;
  private static final long REUSE_NANOS_PER_CHOICE = 250_000;
  private static final long MAX_REUSE_NANOS = 1_000_000_000;

  private final LongSupplier nanos;
  private final Map<Bytes, Entry> entries = new HashMap<>();
  private long bytes;

  private record Entry(
      Caller caller, Indexed<Long> lastChange, DnsResponse response, long builtNanos) {}

  /// @param nanos monotonic time
  ServiceResponses(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Returns the message for the client.
  ///
  /// @param lastChange of the catalog, from before `build` runs
  DnsMessage answer(
      ForwardedQuestion asked,
      Caller caller,
      Indexed<Long> lastChange,
      Supplier<DnsResponse> build) {
    Bytes key = DnsCalls.ASK.encodeRequest(asked.anonymous());
    Entry entry = find(key);
    if (entry == null
        || !entry.caller().isResolvedAs(caller)
        || !(entry.lastChange().equals(lastChange) || mayOutlast(entry, lastChange, asked))) {
      entry = new Entry(caller, lastChange, build.get(), nanos.getAsLong());
      put(key, entry);
    }
    synchronized (entry.response()) {
      return written(entry.response(), asked);
    }
  }

  static DnsMessage written(DnsResponse response, ForwardedQuestion asked) {
    return new DnsMessage(
        response.written(asked.message(), ThreadLocalRandom.current()), response.restricted());
  }

  private boolean mayOutlast(Entry entry, Indexed<Long> change, ForwardedQuestion asked) {
    int choices = entry.response().choices();
    boolean restored = !entry.lastChange().value().equals(change.value());
    return choices >= LARGE_CHOICES
        && !restored
        && StalenessPolicy.allowsAnyAge(asked.config())
        && nanos.getAsLong() - entry.builtNanos()
            < Math.min(MAX_REUSE_NANOS, choices * REUSE_NANOS_PER_CHOICE);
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
