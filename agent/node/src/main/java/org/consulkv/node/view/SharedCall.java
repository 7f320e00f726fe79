package org.consulkv.node.view;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.jspecify.annotations.Nullable;

/// Gives each reader the result of a call that has started after its arrival. All readers that
/// arrive during one call share the next.
///
/// Threading: thread-safe; guarded by its own lock.
final class SharedCall {
  private final Supplier<CompletableFuture<Void>> call;
  private final Executor executor;
  private boolean isRunning;
  private @Nullable CompletableFuture<Void> next;

  SharedCall(Supplier<CompletableFuture<Void>> call, Executor executor) {
    this.call = call;
    this.executor = executor;
  }

  CompletableFuture<Void> join() {
    CompletableFuture<Void> result;
    synchronized (this) {
      result = next == null ? new CompletableFuture<>() : next;
      next = result;
      if (isRunning) {
        return result;
      }
      isRunning = true;
    }
    runNext();
    return result;
  }

  private synchronized @Nullable CompletableFuture<Void> takeNext() {
    CompletableFuture<Void> taken = next;
    next = null;
    isRunning = taken != null;
    return taken;
  }

  private void runNext() {
    CompletableFuture<Void> result = takeNext();
    if (result == null) {
      return;
    }
    AsyncErrors.whenDone(
        AsyncErrors.attempt(call),
        (_, failure) -> {
          executor.execute(this::runNext);
          if (failure == null) {
            result.complete(null);
          } else {
            result.completeExceptionally(AsyncErrors.cause(failure));
          }
        });
  }
}
