package org.consulkv.server.engine.gateway;

import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.state.Indexed;

/// Completes a future with the result of a read. Cancelling the future ends the wait.
///
/// Threading: thread-safe.
final class FutureReader<R> implements Reader<R> {
  final CompletableFuture<Routed<Indexed<R>>> future = new CompletableFuture<>();

  @Override
  public void answer(Indexed<R> result, Freshness freshness) {
    future.complete(new Routed.Answered<>(result, freshness));
  }

  @Override
  public void redirected(Redirect redirect) {
    future.complete(new Routed.Redirected<>(redirect));
  }

  @Override
  public void fail(RuntimeException failure) {
    future.completeExceptionally(failure);
  }

  @Override
  public void waiting(ParkedQuery wait) {
    var _ = future.whenComplete((_, _) -> wait.cancel());
  }
}
