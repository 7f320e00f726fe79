package org.consulkv.server.blocking;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.ports.Timers;
import org.consulkv.state.Indexed;

/// Waits for changes of the state, for callers that read the state themselves afterwards.
///
/// @param executor completes the returned futures
public record ChangeWait(
    BlockingQueries queries, Timers timers, Duration maxWait, Executor executor) {

  /// Completes when the query's index is greater than this one, or after `maxWait`.
  public <R> CompletableFuture<Void> after(BlockingQuery<R> query, long index) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    ParkedQuery parked = queries.ask(query, index, new FutureWaiter<>(done, executor));
    Timers.Scheduled timeout = timers.after(maxWait, parked::expire);
    return done.whenComplete((_, _) -> timeout.cancel());
  }

  private record FutureWaiter<R>(CompletableFuture<Void> done, Executor executor)
      implements Waiter<R> {
    @Override
    public void answer(Indexed<R> result) {
      done.complete(null);
    }

    @Override
    public void fail(RuntimeException failure) {
      done.completeExceptionally(failure);
    }
  }
}
