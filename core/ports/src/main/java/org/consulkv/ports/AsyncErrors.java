package org.consulkv.ports;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Errors of futures.
public final class AsyncErrors {
  /// Causes may form a cycle.
  private static final int MAX_CAUSES = 16;

  private AsyncErrors() {}

  /// Returns `derived`, whose end or cancellation also cancels the future that it depends on.
  public static <T extends @Nullable Object> CompletableFuture<T> cancelling(
      Future<?> source, CompletableFuture<T> derived) {
    if (!derived.isDone()) {
      var _ = derived.whenComplete((_, _) -> source.cancel(false));
    }
    return derived;
  }

  /// Returns the error that a future failed with, without the [CompletionException] that dependent
  /// futures wrap around it.
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /// Returns the first exception of a type among a failure and its causes.
  public static <T extends Throwable> Optional<T> find(Throwable failure, Class<T> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }

  /// Returns the future of a call, or a failed one if the call throws.
  public static <T> CompletableFuture<T> attempt(Supplier<? extends CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Returns the results of all futures in their order, or the failure of one, when all have ended.
  public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }

  /// Like [CompletableFuture#whenComplete], but reports an exception of the callback.
  public static <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, Throwable> callback) {
    var _ =
        future.whenComplete(
            (value, failure) -> reporting(() -> callback.accept(value, failure)).run());
  }

  /// Wraps a task so that its exception is reported. A scheduled executor would only store it.
  public static Runnable reporting(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        report(e);
      }
    };
  }

  /// Reports the failure of a future that has no other consumer.
  public static void report(CompletableFuture<?> future) {
    var _ =
        future.whenComplete((_, failure) -> {
          if (failure != null) {
            report(cause(failure));
          }
        });
  }

  /// Passes a failure to the handler of uncaught exceptions, which logs it. That handler stops the
  /// agent after an [Error], so all but a broken invariant are wrapped. A rejection by an executor
  /// is not reported: that is how loops end during a shutdown.
  public static void report(Throwable cause) {
    if (!(cause instanceof RejectedExecutionException)) {
      boolean wrap = cause instanceof Error && !(cause instanceof Invariant.Broken);
      Thread thread = Thread.currentThread();
      thread
          .getUncaughtExceptionHandler()
          .uncaughtException(thread, wrap ? new CompletionException(cause) : cause);
    }
  }
}
