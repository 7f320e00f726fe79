package org.consulkv.node.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.node.cache.Fetcher.FetchResult;
import org.jspecify.annotations.Nullable;

/// A cached answer, and the readers that wait for it.
///
/// Threading: guarded by the cache's lock.
final class CacheEntry<A> {
  final Object key;
  final Fetcher fetch;
  final boolean watched;
  final TokenBucket rate;
  final Set<Waiter<A>> waiters = new LinkedHashSet<>(); // in the order in which they came
  @Nullable FetchResult<A> held;
  boolean closed;
  boolean fetching;
  @Nullable CompletableFuture<Bytes> open;

  /// Whether the age of the answer counts: always, or for a watched one, since its server was lost.
  private boolean isAging;

  private long sinceNanos;

  /// When the entry was last read.
  long readNanos;

  /// The number of failed fetches since the last successful one.
  int failures;

  /// A reader that waits.
  ///
  /// @param index the index that it has seen; 0 to accept any answer
  /// @param ifError the maximum age of an old answer if the fetch fails
  record Waiter<A>(long index, Duration ifError, CompletableFuture<CachedResponse<A>> result) {
    void complete(A answer, boolean hit, Duration age) {
      result.complete(new CachedResponse<>(answer, hit, age));
    }
  }

  CacheEntry(Object key, Fetcher fetch, boolean watched, TokenBucket rate) {
    this.key = key;
    this.fetch = fetch;
    this.watched = watched;
    this.rate = rate;
  }

  void hold(FetchResult<A> fetched, long nowNanos) {
    held = fetched;
    failures = 0;
    isAging = !watched;
    sinceNanos = nowNanos;
  }

  void serverLost(long nowNanos) {
    failures++;
    if (!isAging) {
      isAging = true;
      sinceNanos = nowNanos;
    }
  }

  Duration age(long nowNanos) {
    return isAging ? Duration.ofNanos(nowNanos - sinceNanos) : Duration.ZERO;
  }

  /// Approximate memory of the key and the answer.
  long bytes() {
    return (key instanceof CacheKey sized ? sized.bytes() : 0) + (held == null ? 0 : held.bytes());
  }

  /// Removes and returns the waiters for which the current answer is new.
  ///
  /// @param before the index of the previous answer; after a restore it may be higher
  List<Waiter<A>> takeServed(long before) {
    FetchResult<A> now = held;
    if (now == null) {
      return List.of();
    }
    boolean all = now.index() < before;
    List<Waiter<A>> takeServed =
        waiters.stream().filter(waiter -> all || isNewer(now, waiter.index())).toList();
    takeServed.forEach(waiters::remove); // removeAll would search the list for each waiter
    return takeServed;
  }

  static boolean isNewer(FetchResult<?> answer, long index) {
    return index == 0 || answer.index() > index;
  }

  /// Completes the waiters after a failed fetch: with the old answer if it is fresh enough for
  /// them, otherwise with the failure.
  void fail(Throwable failure, long nowNanos, DeferredActions deferred) {
    Duration age = age(nowNanos);
    FetchResult<A> last = held;
    for (Waiter<A> waiter : takeWaiters()) {
      if (last != null && age.compareTo(waiter.ifError()) <= 0) {
        deferred.add(() -> waiter.complete(last.answer(), true, age));
      } else {
        deferred.add(() -> waiter.result().completeExceptionally(failure));
      }
    }
  }

  /// Completes the waiters of a removed entry with the current answer.
  ///
  /// @param failure for the waiters if there is no answer
  void end(Throwable failure, long nowNanos, DeferredActions deferred) {
    closed = true;
    Duration age = age(nowNanos);
    FetchResult<A> last = held;
    for (Waiter<A> waiter : takeWaiters()) {
      deferred.add(() -> {
        if (last == null) {
          waiter.result().completeExceptionally(failure);
        } else {
          waiter.complete(last.answer(), true, age);
        }
      });
    }
    CompletableFuture<Bytes> request = open;
    if (request != null) {
      deferred.add(() -> request.cancel(false));
    }
  }

  private List<Waiter<A>> takeWaiters() {
    List<Waiter<A>> all = List.copyOf(waiters);
    waiters.clear();
    return all;
  }

  /// Actions that run after the lock was released.
  ///
  /// Threading: confined to one call of the cache.
  static final class DeferredActions {
    private final List<Runnable> steps = new ArrayList<>(2);

    void add(Runnable step) {
      steps.add(step);
    }

    void run() {
      steps.forEach(Runnable::run);
    }
  }
}
