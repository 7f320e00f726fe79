package org.consulkv.node.fence;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Sends the writes of one agent with its fence. It gets a new fence at its start and after each
/// write of unknown outcome, so that such a write cannot take effect after later ones.
///
/// Threading: guarded by its own lock, which is not held during calls.
public final class FencedWriter {
  private static final int MAX_ATTEMPTS = 3;

  /// An agent that got no fence writes without one for this long, and then asks again.
  private static final Duration UNFENCED_PERIOD = Duration.ofSeconds(10);

  private final Supplier<CompletableFuture<Long>> renew;
  private final LongSupplier nanos;
  private @Nullable CompletableFuture<Long> current;
  private long renewedNanos;

  /// @param renew calls [LeaderFences#renew] on the leader
  public FencedWriter(Supplier<CompletableFuture<Long>> renew, LongSupplier nanos) {
    this.renew = renew;
    this.nanos = nanos;
  }

  /// Completes when no abandoned write of this agent, or of an earlier run, can still take effect.
  public CompletableFuture<Void> settled() {
    return fence().thenAccept(_ -> {});
  }

  /// Sends an idempotent write, and repeats it with a new fence if necessary.
  ///
  /// @param send must not repeat a call with a fence whose answer was lost
  public CompletableFuture<Void> write(LongFunction<CompletableFuture<Void>> send) {
    return write(send, MAX_ATTEMPTS);
  }

  private CompletableFuture<Void> write(LongFunction<CompletableFuture<Void>> send, int attempts) {
    CompletableFuture<Long> fence = fence();
    return fence
        .thenCompose(send::apply)
        .exceptionallyCompose(failure -> {
          Throwable cause = AsyncErrors.cause(failure);
          if (cause instanceof StaleFenceException
              || (cause instanceof ApiException api && api.kind() == ErrorKind.UNKNOWN_OUTCOME)) {
            discard(fence);
            if (attempts > 1) {
              return write(send, attempts - 1);
            }
          }
          return CompletableFuture.failedFuture(cause);
        });
  }

  @SuppressWarnings("ReferenceEquality") // each renewal has its own future
  private synchronized void discard(CompletableFuture<Long> fence) {
    if (fence == current) {
      current = null;
    }
  }

  private CompletableFuture<Long> fence() {
    var renewed = new CompletableFuture<Long>();
    synchronized (this) {
      if (current != null && isUsable(current)) {
        return current;
      }
      current = renewed;
      renewedNanos = nanos.getAsLong();
    }
    AsyncErrors.whenDone(
        AsyncErrors.attempt(renew),
        (value, failure) -> {
          if (failure == null) {
            renewed.complete(value);
          } else if (isRefusal(failure)) {
            renewed.complete(LeaderFences.NONE);
          } else {
            renewed.completeExceptionally(failure);
          }
        });
    return renewed;
  }

  private synchronized boolean isUsable(CompletableFuture<Long> fence) {
    return switch (fence.state()) {
      case RUNNING -> true;
      case FAILED, CANCELLED -> false;
      case SUCCESS ->
          fence.resultNow() != LeaderFences.NONE
              || nanos.getAsLong() - renewedNanos < UNFENCED_PERIOD.toNanos();
    };
  }

  /// An agent whose token may not write its node must still register services that have tokens.
  private static boolean isRefusal(Throwable failure) {
    return AsyncErrors.cause(failure).getCause() instanceof RpcException rpc
        && rpc.reason() == RpcException.Reason.REFUSED;
  }
}
