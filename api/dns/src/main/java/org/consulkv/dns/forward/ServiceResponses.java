package org.consulkv.dns.forward;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.forward.DnsCalls.DnsMessage;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Indexed;

/// Caches a server's responses to questions about services, for all event loops and agents together
/// and until that service changes. Building one visits every instance, and writing it only a few.
///
/// If answers of any age are allowed, a large response outlasts changes for a time proportional to
/// its size, and while another thread builds the next one, so that a service that keeps changing is
/// not evaluated for every question. No response outlasts a change of permissions or a restore.
///
/// Threading: thread-safe; two threads may build the same response.
public final class ServiceResponses {
  private static final int LARGE_CHOICES = 256;
  private static final long REUSE_NANOS_PER_CHOICE = 250_000;
  private static final long MAX_AGE_NANOS = 1_000_000_000;

  /// Leaves time to build the next response before the maximum age.
  private static final long MAX_REUSE_NANOS = 750_000_000;

  private static final int ENTRY_BYTES = 512;

  /// The version of a response that depends on more than its service.
  private static final long NO_VERSION = -1;

  private final LongSupplier nanos;
  private final BoundedCache<Key, Entry> entries;

  /// A question with the settings that determine its response.
  ///
  /// @param message the [canonical][DnsQuery#canonical] form of the query
  /// @param token the secret of the agent's token for DNS
  /// @param forwarded whether another agent resolves the external names in the response
  public record Key(
      Bytes message,
      boolean tcp,
      String domain,
      DnsConfig config,
      String token,
      boolean forwarded) {
    /// Never the token: this may end up in a log.
    @Override
    public String toString() {
      return "Key[domain=" + domain + "]";
    }
  }

  /// @param service the subject of the question
  /// @param lastChange of the catalog, from before anything is read for the response
  public record Request(Key key, String service, Caller caller, Indexed<Long> lastChange) {}

  /// @param isCurrent false if the response has outlasted a change
  public record Found(DnsResponse response, boolean isCurrent) {}

  /// @param version from [CatalogReader#versionOf], or [#NO_VERSION]
  /// @param builders the number of threads that are building its successor
  private record Entry(
      Caller caller,
      Indexed<Long> lastChange,
      long version,
      DnsResponse response,
      long builtNanos,
      AtomicInteger builders) {}

  /// @param nanos monotonic time
  public ServiceResponses(LongSupplier nanos, LongSupplier limitBytes) {
    entries = new BoundedCache<>(limitBytes);
    this.nanos = nanos;
  }

  /// Returns the cached response, or else the one that it builds.
  ///
  /// @param build reads `catalog`; returns nothing if there is no response that may be cached
  public Optional<Found> find(
      Request request, CatalogReader catalog, Supplier<Optional<DnsResponse>> build) {
    long version = catalog.versionOf(request.service());
    Entry known = entries.get(request.key());
    if (known == null
        || !known.caller().isResolvedAs(request.caller())
        || !known.lastChange().value().equals(request.lastChange().value())) {
      return build(request, catalog, version, build);
    }
    if (known.version() == version || known.lastChange().equals(request.lastChange())) {
      return Optional.of(new Found(known.response(), true));
    }
    if (mayOutlast(known, request.key().config())) {
      return Optional.of(new Found(known.response(), false));
    }
    known.builders().incrementAndGet();
    try {
      return build(request, catalog, version, build);
    } finally {
      known.builders().decrementAndGet();
    }
  }

  private Optional<Found> build(
      Request request, CatalogReader catalog, long version, Supplier<Optional<DnsResponse>> build) {
    return build
        .get()
        .map(response -> {
          var entry =
              new Entry(
                  request.caller(),
                  request.lastChange(),
                  catalog.hasMetAlias() ? NO_VERSION : version,
                  response,
                  nanos.getAsLong(),
                  new AtomicInteger());
          // The records are objects, which need several times their encoded size.
          entries.put(
              request.key(),
              entry,
              ENTRY_BYTES + HeapSize.of(request.key()) + 4L * response.bytes());
          return new Found(response, true);
        });
  }

  static DnsMessage written(DnsResponse response, ForwardedQuestion asked) {
    return new DnsMessage(
        response.written(asked.message(), ThreadLocalRandom.current()),
        response.restricted(),
        0,
        List.of());
  }

  private boolean mayOutlast(Entry entry, DnsConfig config) {
    int choices = entry.response().choices();
    long reuseNanos =
        entry.builders().get() > 0
            ? MAX_AGE_NANOS
            : Math.min(MAX_REUSE_NANOS, choices * REUSE_NANOS_PER_CHOICE);
    return choices >= LARGE_CHOICES
        && StalenessPolicy.allowsAnyAge(config)
        && nanos.getAsLong() - entry.builtNanos() < reuseNanos;
  }
}
