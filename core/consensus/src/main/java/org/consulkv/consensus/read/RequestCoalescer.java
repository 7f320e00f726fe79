package org.consulkv.consensus.read;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Sends one request on behalf of many callers. One request is in flight at a time; callers that
/// arrive meanwhile share the next one. Every caller thus gets the response to a request that was
/// sent after its call.
///
/// Threading: thread-safe. Requests are sent on the thread of a caller, or on the one that
/// completes the previous request.
final class RequestCoalescer<T> {
  private final Supplier<CompletableFuture<T>> request;
  private final Timers timers;
  private final Duration timeout;
  private final Supplier<? extends RuntimeException> timeoutError;
  private final ReentrantLock lock = new ReentrantLock();
  private boolean inFlight;
  private @Nullable CompletableFuture<T> next;

  /// @param request sends a request; must not block. Its future fails with `timeoutError` if it is
  ///   not done after `timeout`.
  RequestCoalescer(
      Supplier<CompletableFuture<T>> request,
      Timers timers,
      Duration timeout,
      Supplier<? extends RuntimeException> timeoutError) {
    this.request = request;
    this.timers = timers;
    this.timeout = timeout;
    this.timeoutError = timeoutError;
  }

  /// Returns the response to a request that is sent after this call.
  CompletableFuture<T> join() {
    CompletableFuture<T> mine;
    lock.lock();
    try {
      if (inFlight) {
        if (next == null) {
          next = new CompletableFuture<>();
        }
        return next;
      }
      inFlight = true;
      mine = new CompletableFuture<>();
    } finally {
      lock.unlock();
    }
    run(mine);
    return mine;
  }

  /// Sends requests until one does not complete immediately or no callers are left. This is a loop
  /// and not a recursion because without a leader every request may fail immediately while callers
  /// keep arriving.
  private void run(@Nullable CompletableFuture<T> callers) {
    CompletableFuture<T> waiting = callers;
    while (waiting != null && completesImmediately(waiting)) {
      waiting = takeNext();
    }
  }

  private boolean completesImmediately(CompletableFuture<T> callers) {
    CompletableFuture<T> response = send();
    // Set by the first of two threads, this one and the one that completes the response; the second
    // one continues with the next request.
    var continued = new AtomicBoolean();
    AsyncErrors.whenDone(
        response,
        (value, failure) -> {
          if (continued.getAndSet(true)) {
            run(takeNext()); // first, so that the next request is on its way while callers continue
          }
          if (failure == null) {
            callers.complete(value);
          } else {
            callers.completeExceptionally(failure);
          }
        });
    return continued.getAndSet(true);
  }

  private CompletableFuture<T> send() {
    CompletableFuture<T> response;
    try {
      response = request.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
    setTimeout(response, timers, timeout, timeoutError);
    return response;
  }

  private @Nullable CompletableFuture<T> takeNext() {
    lock.lock();
    try {
      CompletableFuture<T> waiting = next;
      next = null;
      inFlight = waiting != null;
      return waiting;
    } finally {
      lock.unlock();
    }
  }

  /// Fails the future with `error` if it is not done after the timeout.
  static void setTimeout(
      CompletableFuture<?> future,
      Timers timers,
      Duration timeout,
      Supplier<? extends RuntimeException> error) {
    if (future.isDone()) {
      return;
    }
    Timers.Scheduled expiry =
        timers.after(timeout, () -> future.completeExceptionally(error.get()));
    var _ = future.whenComplete((_, _) -> expiry.cancel());
  }
}
