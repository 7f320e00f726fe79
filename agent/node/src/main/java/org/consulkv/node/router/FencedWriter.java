package org.consulkv.node.router;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.node.router.OperationsCodec.Fence;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.discovery.fence.RenewFence;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.jspecify.annotations.Nullable;

/// Sends the writes of one agent with its fence. It gets a new fence at its start and after each
/// write of unknown outcome, so that such a write cannot take effect after later ones.
///
/// Threading: guarded by its own lock, which is not held during calls.
public final class FencedWriter {
  private static final int MAX_ATTEMPTS = 3;

  /// An agent that got no fence writes without one for this long, and then asks again.
  private static final Duration UNFENCED_PERIOD = Duration.ofSeconds(10);

  private final Cluster cluster;
  private final String node;
  private final Supplier<String> token;

  private @Nullable CompletableFuture<Long> current;
  private long renewedNanos;

  /// @param token returns the secret of the agent's token, with which it gets its fences
  public FencedWriter(Cluster cluster, String node, Supplier<String> token) {
    this.cluster = cluster;
    this.node = node;
    this.token = token;
  }

  /// Completes when no abandoned write of this agent, or of an earlier run, can still take effect.
  public CompletableFuture<Void> settled() {
    return fence().thenAccept(_ -> {});
  }

  /// Runs an idempotent write, and repeats it with a new fence if necessary. It must not be
  /// declared as idempotent, because the first call may still arrive with the same fence.
  ///
  /// @param secret of the token that must permit it
  public CompletableFuture<Void> write(Action<Void> action, String secret) {
    return write(action, CallOptions.of(secret), MAX_ATTEMPTS);
  }

  private CompletableFuture<Void> write(Action<Void> action, CallOptions options, int attempts) {
    CompletableFuture<Long> fence = fence();
    return fence
        .thenCompose(value -> cluster.call(action, options, new Fence(node, value)))
        .thenAccept(_ -> {})
        .exceptionallyCompose(failure -> {
          Throwable cause = AsyncErrors.cause(failure);
          if (cause instanceof ApiException api
              && (api.kind() == ErrorKind.CONFLICT || api.kind() == ErrorKind.UNKNOWN_OUTCOME)) {
            discard(fence);
            if (attempts > 1) {
              return write(action, options, attempts - 1);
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
      renewedNanos = cluster.router().nanos();
    }
    AsyncErrors.whenDone(
        cluster.execute(new RenewFence(node), token.get()),
        (value, failure) -> {
          if (failure == null) {
            renewed.complete(value);
          } else if (PermissionDeniedException.isDenial(AsyncErrors.cause(failure))) {
            // The agent must still register the services that have tokens of their own.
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
              || cluster.router().nanos() - renewedNanos < UNFENCED_PERIOD.toNanos();
    };
  }
}
