package org.consulkv.dns.forward;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.blocking.BlockingQueries;
import org.consulkv.server.blocking.ParkedQuery;
import org.consulkv.server.blocking.Waiter;
import org.consulkv.state.Indexed;

/// Waits on this server until the answer to a question of another agent changes.
final class ServiceWatchWait implements Waiter<Bytes> {
  /// Maximum time, after which the present answer is returned.
  static final Duration WAIT = Duration.ofMinutes(5);

  private final CompletableFuture<Bytes> answer = new CompletableFuture<>();

  private final BooleanSupplier samePermissions;

  /// @param samePermissions whether the caller still has the permissions that the question uses
  ServiceWatchWait(BooleanSupplier samePermissions) {
    this.samePermissions = samePermissions;
  }

  CompletableFuture<Bytes> ask(
      BlockingQueries blocking, ServiceQuestionQuery question, long index) {
    ParkedQuery parked = blocking.ask(question, index, this);
    CompletableFuture<Void> expiry = new CompletableFuture<>();
    var _ =
        answer.whenComplete((_, _) -> {
          expiry.cancel(false);
          if (answer.isCancelled()) {
            parked.cancel();
          }
        });
    if (!answer.isDone()) {
      var _ =
          expiry
              .completeOnTimeout(null, WAIT.toSeconds(), TimeUnit.SECONDS)
              .thenRun(parked::expire);
    }
    return answer;
  }

  @Override
  public Executor executor() {
    return Thread::startVirtualThread;
  }

  @Override
  public void answer(Indexed<Bytes> result) {
    try {
      if (samePermissions.getAsBoolean()) {
        answer.complete(ServiceWatchMessage.answer(result));
      } else {
        fail(new RpcException(RpcException.Reason.REFUSED, "the token's permissions have changed"));
      }
    } catch (RpcException e) {
      fail(e);
    }
  }

  @Override
  public void fail(RuntimeException failure) {
    answer.completeExceptionally(failure);
  }
}
