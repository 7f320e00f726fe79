package org.consulkv.dns.answer;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Indexed;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/// Keeps answers for all event loops, and on a server also for all agents, until the data that they
/// were built from changes (ADR 0030). Building one visits every instance, and writing it only a
/// few.
///
/// If answers of any age are allowed, a server's answer about a large service outlasts changes for
/// a time proportional to its size, and while another thread builds the next one, so that a service
/// that keeps changing is not evaluated for every query. No answer outlasts a change of permissions
/// or a restore.
///
/// It also keeps the addresses that recursors have returned for host names, until their TTL ends.
///
/// Threading: thread-safe; two threads may build the same answer.
public final class SharedAnswers {
  static final int LARGE_CHOICES = 256;
  private static final long REUSE_NANOS_PER_CHOICE = 250_000;
  private static final long MAX_AGE_NANOS = 1_000_000_000;

  /// Leaves time to build the next answer before the maximum age.
  private static final long MAX_REUSE_NANOS = 750_000_000;

  private static final int ENTRY_BYTES = 1024;

  /// Caps the TTL of a host name, so that a correction at the recursors takes effect soon.
  private static final long MAX_HOST_SECONDS = 30;

  /// The version of an answer that depends on more than its service.
  private static final long NO_VERSION = -1;

  private final LongSupplier nanos;

  /// Equal keys have entries of the same type.
  private final BoundedCache<Object, Object> entries;

  interface Value {
    int choiceCount();

    long heapBytes();
  }

  /// Identifies the response to the [general][DnsQuery#general] form of a query.
  ///
  /// @param spelling of the name unless that is in lower case, because equal names may differ in
  ///   case
  /// @param source the kind of the data, because one query can need two views
  record Key(
      Name name,
      Bytes spelling,
      int type,
      int dclass,
      int ednsBytes,
      boolean tcp,
      ResponseBuilder builder,
      Class<?> source) {
    @SuppressWarnings("ReferenceEquality") // a name in lower case is its own canonical form
    static Key of(DnsQuery general, ResponseBuilder builder, Class<?> source) {
      Record asked = Objects.requireNonNull(general.question());
      Name name = asked.getName();
      Bytes spelling = name.canonicalize() == name ? Bytes.EMPTY : Bytes.owning(name.toWire());
      return new Key(
          name,
          spelling,
          asked.getType(),
          asked.getDClass(),
          general.ednsBytes(),
          general.tcp(),
          builder,
          source);
    }
  }

  /// A lookup of a service in a server's state.
  ///
  /// @param key everything else that decides the answer
  /// @param lastChange of the catalog, from before anything is read for the answer
  record Request(Object key, String service, Caller caller, Indexed<Long> lastChange, Zone zone) {}

  /// @param isCurrent false if the answer has outlasted a change
  public record Found<T>(T answer, boolean isCurrent) {}

  /// @param version from [CatalogReader#versionOf], or [#NO_VERSION]
  /// @param builders the number of threads that are building its successor
  private record FromState<T>(
      Caller caller,
      Indexed<Long> lastChange,
      long version,
      T answer,
      long builtNanos,
      AtomicInteger builders) {}

  /// @param view weak, because an entry can outlast its view by far
  private record FromView(
      WeakReference<View<?>> view, CompletableFuture<Optional<EncodedAnswer>> answer) {}

  /// Identifies the addresses of a host name outside the agent's domains.
  public record Host(Name name, int type, List<String> recursors) {}

  private record FromRecursors(CompletableFuture<List<Record>> records, long askedNanos) {}

  /// Identifies the time at which the latest lookup of a host has timed out.
  private record Timeout(Host host) {}

  /// @param nanos monotonic time
  public SharedAnswers(LongSupplier nanos, LongSupplier limitBytes) {
    entries = new BoundedCache<>(limitBytes);
    this.nanos = nanos;
  }

  /// Returns the answer that was built from this view, or else starts to build it.
  CompletableFuture<Optional<EncodedAnswer>> find(
      Key key, View<?> view, Supplier<CompletableFuture<Optional<EncodedAnswer>>> build) {
    if (entries.get(key) instanceof FromView known && known.view().refersTo(view)) {
      return known.answer();
    }
    var entry = new FromView(new WeakReference<>(view), build.get());
    entries.put(key, entry, ENTRY_BYTES);
    AsyncErrors.whenDone(
        entry.answer(),
        (answer, failure) -> {
          if (failure != null) {
            entries.remove(key);
          } else if (answer.isPresent() && entry.equals(entries.peek(key))) {
            entries.put(key, entry, ENTRY_BYTES + answer.get().heapBytes());
          }
        });
    return entry.answer();
  }

  /// Returns the records of a host with their remaining TTL, or those of the lookup that is in
  /// progress, or else starts one. A result without addresses is not kept.
  public CompletableFuture<List<Record>> find(
      Host host, Supplier<CompletableFuture<List<Record>>> lookUp) {
    if (entries.get(host) instanceof FromRecursors known) {
      if (known.records().state() != Future.State.SUCCESS) {
        return known.records();
      }
      List<Record> records = known.records().resultNow();
      long age = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - known.askedNanos());
      if (age < secondsToKeep(records)) {
        return CompletableFuture.completedFuture(
            records.stream().map(it -> Answer.copy(it, it.getName(), it.getTTL() - age)).toList());
      }
    }
    var entry = new FromRecursors(lookUp.get(), nanos.getAsLong());
    entries.put(host, entry, ENTRY_BYTES);
    AsyncErrors.whenDone(
        entry.records(),
        (records, failure) -> {
          if (failure != null || secondsToKeep(records) == 0) {
            entries.remove(host);
          } else {
            entries.put(host, entry, (long) ENTRY_BYTES * records.size());
          }
        });
    return entry.records();
  }

  /// Records how the latest lookup of a host has ended.
  public void setTimedOut(Host host, boolean timedOut) {
    if (timedOut) {
      entries.put(new Timeout(host), nanos.getAsLong(), ENTRY_BYTES);
    } else {
      entries.remove(new Timeout(host));
    }
  }

  /// Whether the latest lookup of a host has timed out, at most 30 seconds ago.
  public boolean hasTimedOut(Host host) {
    return entries.get(new Timeout(host)) instanceof Long endNanos
        && TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - endNanos) < MAX_HOST_SECONDS;
  }

  private static long secondsToKeep(List<Record> records) {
    return records.stream().anyMatch(Answer::isAddress)
        ? records.stream().mapToLong(Record::getTTL).reduce(MAX_HOST_SECONDS, Math::min)
        : 0;
  }

  /// Returns the cached answer, or else the one that it builds.
  ///
  /// @param build reads `catalog`
  @SuppressWarnings("unchecked") // the key decides the type
  <T extends Value> Found<T> find(Request request, CatalogReader catalog, Supplier<T> build) {
    long version = catalog.versionOf(request.service());
    var known = (FromState<T>) entries.get(request.key());
    if (known == null
        || !known.caller().isResolvedAs(request.caller())
        || !known.lastChange().value().equals(request.lastChange().value())) {
      return put(request, catalog, version, build.get());
    }
    boolean isCurrent =
        known.version() == version || known.lastChange().equals(request.lastChange());
    if (isCurrent || (request.zone().config().allowsAnyAge() && mayOutlast(known))) {
      return new Found<>(known.answer(), isCurrent);
    }
    known.builders().incrementAndGet();
    try {
      return put(request, catalog, version, build.get());
    } finally {
      known.builders().decrementAndGet();
    }
  }

  private <T extends Value> Found<T> put(
      Request request, CatalogReader catalog, long version, T answer) {
    var entry =
        new FromState<>(
            request.caller(),
            request.lastChange(),
            catalog.hasMetAlias() ? NO_VERSION : version,
            answer,
            nanos.getAsLong(),
            new AtomicInteger());
    entries.put(
        request.key(), entry, ENTRY_BYTES + HeapSize.of(request.key()) + answer.heapBytes());
    return new Found<>(answer, true);
  }

  private boolean mayOutlast(FromState<? extends Value> entry) {
    int choices = entry.answer().choiceCount();
    long reuseNanos =
        entry.builders().get() > 0
            ? MAX_AGE_NANOS
            : Math.min(MAX_REUSE_NANOS, choices * REUSE_NANOS_PER_CHOICE);
    return choices >= LARGE_CHOICES && nanos.getAsLong() - entry.builtNanos() < reuseNanos;
  }
}
