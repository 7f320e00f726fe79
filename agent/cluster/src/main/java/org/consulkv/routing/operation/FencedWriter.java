package org.consulkv.routing.operation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.OperationsCodec.Fence;
import org.consulkv.server.discovery.fence.LeaderFences;
import org.consulkv.server.discovery.fence.RenewFence;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.jspecify.annotations.Nullable;

/// Keeps the writes of one agent in order by sending them with a fencing token, the _fence_ (ADR
/// 0619).
///
/// A write whose answer was lost may still arrive, from a socket buffer, a proxy or a suspended
/// follower. If it took effect after later writes, it would bring back a deregistered service or an
/// old check status. So the leader keeps one fence for each node in [LeaderFences], and refuses
/// writes that carry another.
///
/// States:
///
/// - No fence: at the start, after a failed renewal, and after a write with the current fence was
///   refused (`CONFLICT`) or has an unknown outcome. The next write or [#settled] starts a renewal.
/// - Renewing: writes wait for the one renewal in progress, and fail if it fails.
/// - Fenced: writes carry the fence, and may run concurrently.
/// - Unfenced: the agent's token may not get a fence. Writes carry [LeaderFences#NONE] and are not
///   ordered. The first write after [#UNFENCED_PERIOD] asks again.
///
/// Invariant: once a write has ended with an unknown outcome, no write that starts later uses its
/// fence. The fence is discarded before the write is retried or its failure is reported. A failure
/// discards only the fence that it used, so writes that fail together cause one renewal.
///
/// To renew, the leader confirms that it still leads, revokes the old fence, and answers only when
/// the node's running writes have ended. An abandoned write has therefore either ended before the
/// new fence is known here, or is refused when it arrives. A fence is valid for one Raft term, so a
/// new leader refuses all earlier ones.
///
/// The guarantee does not cover unfenced writes, or a write that a leader admits and appends only
/// after it has lost and regained leadership. The periodic full sync repairs the catalog then.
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
  /// If the agent may not get a fence, it completes without that guarantee.
  public CompletableFuture<Void> settled() {
    return fence().thenAccept(_ -> {});
  }

  /// Runs a write, and retries it with a new fence after a conflict or an unknown outcome. The
  /// action must be safe to repeat. But its `RemoteOperation` must not be declared idempotent: the
  /// router would then resend it with the same fence, and the first call could still arrive later.
  ///
  /// @param secret the secret of the ACL token that must permit the write
  public CompletableFuture<Void> write(Action<Void> action, String secret) {
    return write(action, CallOptions.of(secret));
  }

  /// As [#write(Action, String)], with other options.
  public CompletableFuture<Void> write(Action<Void> action, CallOptions options) {
    return write(action, options, MAX_ATTEMPTS);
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
