package org.consulkv.ports.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.consulkv.ports.Timers;

/// Repeats a blocking query, and passes each answer to a listener. If either fails, it starts over
/// at index 0 after a backoff, so the listener misses no state. A stop cancels the open query.
///
/// Threading: one query at a time. The listener gets a late answer on the executor of the task, or
/// without one on the thread that completes the query.
public final class WatchLoop<T> implements PeriodicTask.AsyncWork {
  private final LongFunction<CompletableFuture<T>> query;
  private final Function<T, Next> listener;
  private volatile long index;

  /// The next query.
  ///
  /// @param pause precedes the query, and so combines changes that follow each other
  public record Next(long index, Duration pause) {}

  private WatchLoop(LongFunction<CompletableFuture<T>> query, Function<T, Next> listener) {
    this.query = query;
    this.listener = listener;
  }

  /// Creates a task that is stopped.
  ///
  /// @param query waits for a change after an index; cancelling its future ends the wait
  public static <T> PeriodicTask of(
      String name,
      Timers timers,
      Backoff backoff,
      LongFunction<CompletableFuture<T>> query,
      Function<T, Next> listener) {
    return new PeriodicTask(name, timers, backoff, new WatchLoop<>(query, listener));
  }

  @Override
  public CompletableFuture<Duration> run(PeriodicTask.Round round) {
    CompletableFuture<T> answer = query.apply(round.followsSuccess() ? index : 0);
    round.onEnd(() -> answer.cancel(false));
    Executor executor = answer.isDone() ? Runnable::run : round::execute;
    return answer.handleAsync(
        (_, _) -> round.isCurrent() ? received(answer.join()) : PeriodicTask.UNTIL_WOKEN, executor);
  }

  private Duration received(T answer) {
    Next next = listener.apply(answer);
    index = next.index();
    return next.pause();
  }
}
