package org.consulkv.node.cache;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.node.cache.CacheEntry.DeferredActions;
import org.consulkv.node.cache.CacheEntry.Waiter;
import org.consulkv.node.cache.CachedResponse.Freshness;
import org.consulkv.node.cache.Fetcher.FetchResult;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Caches answers of servers for all clients of this agent. Concurrent reads of the same answer
/// share one request.
///
/// An answer is either watched by a blocking query, from its first read until it has not been read
/// for a long time, or fetched again when a reader finds it too old.
///
/// Threading: thread-safe. Futures complete on threads of the network and of timers, which must not
/// be blocked. Cancelling a future ends the wait.
public final class AgentCache<A> implements AutoCloseable {
  /// Minimum time between two fetches if the second one returned nothing new without waiting.
  private static final Duration MIN_IDLE_INTERVAL = Duration.ofSeconds(1);

  private final CacheLimits limits;
  private final CacheCounters counters;
  private final Clock clock;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Function<Bytes, FetchResult<A>> reader;
  private final BoundedCache<Object, CacheEntry<A>> entries;
  private boolean sweepScheduled;
  private boolean closed;

  /// @param reader decodes an answer; its exceptions count as failures of the fetch
  public AgentCache(
      CacheLimits limits,
      Function<Bytes, FetchResult<A>> reader,
      Clock clock,
      Timers timers,
      RandomSource randomSource,
      CacheCounters counters) {
    this.limits = limits;
    this.counters = counters;
    this.reader = reader;
    entries = new BoundedCache<>(limits.bytes(), limits.entries());
    this.clock = clock;
    this.timers = timers;
    this.randomSource = randomSource;
  }

  /// Returns an answer that is watched from now on.
  ///
  /// @param index the index that the reader has seen; 0 for any answer
  /// @param wait how long to wait for a higher index; after that, the current answer is returned
  /// @throws ApiException if the cache is closed
  public CompletableFuture<CachedResponse<A>> watched(
      Object key, Fetcher fetch, long index, Duration wait) {
    CompletableFuture<CachedResponse<A>> result = new CompletableFuture<>();
    DeferredActions deferred = new DeferredActions();
    synchronized (this) {
      CacheEntry<A> entry = entry(key, fetch, true, deferred);
      FetchResult<A> held = entry.held;
      if (held != null && CacheEntry.isNewer(held, index)) {
        complete(held, entry, result, deferred);
      } else {
        Waiter<A> waiter = new Waiter<>(index, Duration.ZERO, result);
        wait(entry, waiter);
        if (index != 0) {
          deferred.add(() -> expireAfter(wait, entry, waiter));
        }
      }
    }
    deferred.run();
    return result;
  }

  /// Returns an answer that is fresh enough.
  ///
  /// @throws ApiException if the cache is closed
  public CompletableFuture<CachedResponse<A>> fresh(
      Object key, Fetcher fetch, Freshness freshness) {
    CompletableFuture<CachedResponse<A>> result = new CompletableFuture<>();
    DeferredActions deferred = new DeferredActions();
    synchronized (this) {
      CacheEntry<A> entry = entry(key, fetch, false, deferred);
      FetchResult<A> held = entry.held;
      if (held != null && entry.age(clock.nanos()).compareTo(freshness.maxAge()) <= 0) {
        complete(held, entry, result, deferred);
      } else {
        wait(entry, new Waiter<>(0, freshness.ifError(), result));
        fetch(entry, 0, deferred);
      }
    }
    deferred.run();
    return result;
  }

  private void complete(
      FetchResult<A> held,
      CacheEntry<A> entry,
      CompletableFuture<CachedResponse<A>> result,
      DeferredActions deferred) {
    CachedResponse<A> kept = new CachedResponse<>(held.answer(), true, entry.age(clock.nanos()));
    deferred.add(() -> result.complete(kept));
  }

  private CacheEntry<A> entry(
      Object key, Fetcher fetch, boolean watched, DeferredActions deferred) {
    CacheEntry<A> known = entries.touch(key);
    if (known == null) {
      if (closed) {
        throw new ApiException(ErrorKind.OVERLOADED, "this agent is stopping");
      }
      known = new CacheEntry<>(key, fetch, watched, limits.rate(clock.nanos()));
      keep(known, deferred);
      fetch(known, 0, deferred);
      if (!sweepScheduled) {
        sweepScheduled = true;
        deferred.add(() -> timers.after(limits.unread(), this::sweep));
      }
    }
    known.readNanos = clock.nanos();
    return known;
  }

  private void wait(CacheEntry<A> entry, Waiter<A> waiter) {
    entry.waiters.add(waiter);
    var _ =
        waiter
            .result()
            .whenComplete((_, _) -> {
              if (waiter.result().isCancelled()) {
                synchronized (this) {
                  entry.waiters.remove(waiter);
                }
              }
            });
  }

  private void expireAfter(Duration wait, CacheEntry<A> entry, Waiter<A> waiter) {
    Timers.Scheduled expiry = timers.after(wait, () -> expire(entry, waiter));
    var _ = waiter.result().whenComplete((_, _) -> expiry.cancel());
  }

  private void expire(CacheEntry<A> entry, Waiter<A> waiter) {
    DeferredActions deferred = new DeferredActions();
    synchronized (this) {
      FetchResult<A> held = entry.held;
      if (held != null && entry.waiters.remove(waiter)) {
        complete(held, entry, waiter.result(), deferred);
      } // otherwise the first fetch completes the waiter
    }
    deferred.run();
  }

  private void fetch(CacheEntry<A> entry, long index, DeferredActions deferred) {
    if (!entry.fetching && !entry.closed) {
      entry.fetching = true;
      deferred.add(() -> sendRequest(entry, index));
    }
  }

  private void fetchAfter(Duration pause, CacheEntry<A> entry, long index) {
    timers.after(
        pause,
        () -> {
          DeferredActions deferred = new DeferredActions();
          synchronized (this) {
            fetch(entry, index, deferred);
          }
          deferred.run();
        });
  }

  private void sendRequest(CacheEntry<A> entry, long index) {
    long sinceNanos = clock.nanos();
    CompletableFuture<Bytes> request = AsyncErrors.attempt(() -> entry.fetch.from(index));
    synchronized (this) {
      entry.open = request;
      if (entry.closed) {
        request.cancel(false);
      }
    }
    AsyncErrors.whenDone(
        request.thenApply(reader),
        (fetchResult, failure) -> {
          DeferredActions deferred = new DeferredActions();
          synchronized (this) {
            entry.fetching = false;
            entry.open = null;
            if (!entry.closed && failure == null) {
              counters.fetched().add(1);
              fetched(entry, fetchResult, sinceNanos, deferred);
            } else if (!entry.closed) {
              counters.failed().add(1);
              failed(entry, failure, deferred);
            }
          }
          deferred.run();
        });
  }

  private void fetched(
      CacheEntry<A> entry, FetchResult<A> fetchResult, long sinceNanos, DeferredActions deferred) {
    long nowNanos = clock.nanos();
    long before = entry.held == null ? 0 : entry.held.index();
    long bytesBefore = entry.bytes();
    boolean idle = entry.failures == 0 && before == fetchResult.index();
    entry.hold(fetchResult, nowNanos);
    entry
        .takeServed(before)
        .forEach(waiter ->
            deferred.add(() -> waiter.complete(fetchResult.answer(), false, Duration.ZERO)));
    if (entry.watched) {
      long rest = idle ? MIN_IDLE_INTERVAL.toNanos() - (nowNanos - sinceNanos) : 0;
      long pause = Math.max(rest, entry.rate.takeNanos(nowNanos));
      long next = Math.max(1, fetchResult.index());
      deferred.add(() -> fetchAfter(Duration.ofNanos(pause), entry, next));
    }
    if (entry.bytes() != bytesBefore) {
      keep(entry, deferred);
    }
  }

  /// Counts an entry with its present size, and closes those for which there is no room.
  private void keep(CacheEntry<A> entry, DeferredActions deferred) {
    if (entries.fits(entry.bytes())) {
      close(entries.put(entry.key, entry, entry.bytes()), deferred);
    } else {
      entries.remove(entry.key);
      close(List.of(entry), deferred);
    }
  }

  private void failed(CacheEntry<A> entry, Throwable failure, DeferredActions deferred) {
    long nowNanos = clock.nanos();
    FetchResult<A> held = entry.held;
    if (held == null || isDenied(failure)) {
      entries.remove(entry.key);
      entry.held = null;
      entry.end(failure, nowNanos, deferred);
    } else if (entry.watched) {
      Duration pause = pause(entry.failures);
      entry.serverLost(nowNanos);
      // Not a blocking query: it returns at once when the server is reachable again.
      deferred.add(() -> fetchAfter(pause, entry, 0));
    } else {
      entry.fail(failure, nowNanos, deferred);
    }
  }

  private static boolean isDenied(Throwable failure) {
    return failure instanceof DeniedException || failure.getCause() instanceof DeniedException;
  }

  private Duration pause(int failures) {
    return Backoff.DEFAULT.jittered(randomSource).pause(failures + 1);
  }

  /// Removes answers that have not been read for a long time.
  private void sweep() {
    DeferredActions deferred = new DeferredActions();
    synchronized (this) {
      long nowNanos = clock.nanos();
      List<CacheEntry<A>> unread =
          entries.values().stream()
              .filter(entry -> leftNanos(entry, nowNanos) <= 0 && entry.waiters.isEmpty())
              .toList();
      unread.forEach(entry -> entries.remove(entry.key));
      unread.forEach(_ -> counters.expired().add(1));
      close(unread, deferred);
      sweepScheduled = entries.size() > 0;
      if (sweepScheduled) {
        Duration next =
            Duration.ofNanos(
                entries.values().stream()
                    .mapToLong(entry -> leftNanos(entry, nowNanos))
                    .filter(left -> left > 0)
                    .min()
                    .orElse(limits.unread().toNanos()));
        deferred.add(() -> timers.after(next, this::sweep));
      }
    }
    deferred.run();
  }

  private long leftNanos(CacheEntry<A> entry, long nowNanos) {
    return limits.unread().toNanos() - (nowNanos - entry.readNanos);
  }

  private void close(List<CacheEntry<A>> taken, DeferredActions deferred) {
    ApiException reason =
        new ApiException(ErrorKind.OVERLOADED, "this agent keeps too many answers; try again");
    long nowNanos = clock.nanos();
    taken.forEach(entry -> entry.end(reason, nowNanos, deferred));
  }

  /// The number of answers that are cached or being fetched.
  public synchronized int size() {
    return entries.size();
  }

  @Override
  public void close() {
    DeferredActions deferred = new DeferredActions();
    synchronized (this) {
      closed = true;
      close(entries.values(), deferred);
      entries.clear();
    }
    deferred.run();
  }
}
