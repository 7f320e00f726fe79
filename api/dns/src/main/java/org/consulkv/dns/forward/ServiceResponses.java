package org.consulkv.dns.forward;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.forward.DnsCalls.DnsMessage;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;

/// Caches a server's responses to forwarded questions about services, for all agents together and
/// until the catalog changes. Building one visits every instance, and writing it only a few.
///
/// If answers of any age are allowed, a large response outlasts changes for a time proportional to
/// its size, so that a service that keeps changing is not evaluated for every question. No response
/// outlasts a change of permissions or a restore.
///
/// Threading: thread-safe; a response is written under the lock of that response.
final class ServiceResponses {
  private static final int LARGE_CHOICES = 256;
  private static final long REUSE_NANOS_PER_CHOICE = 250_000;
  private static final long MAX_REUSE_NANOS = 1_000_000_000;

  private final LongSupplier nanos;
  private final BoundedCache<Bytes, Entry> entries;

  private record Entry(
      Caller caller, Indexed<Long> lastChange, DnsResponse response, long builtNanos) {}

  /// @param nanos monotonic time
  ServiceResponses(LongSupplier nanos, LongSupplier limitBytes) {
    entries = new BoundedCache<>(limitBytes, DnsLimits.CACHED_ANSWERS);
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
    Entry entry = entries.get(key);
    if (entry == null
        || !entry.caller().isResolvedAs(caller)
        || !(entry.lastChange().equals(lastChange) || mayOutlast(entry, lastChange, asked))) {
      entry = new Entry(caller, lastChange, build.get(), nanos.getAsLong());
      // The records are objects, which need several times their encoded size.
      entries.put(key, entry, 4L * (key.length() + entry.response().bytes()));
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
}
