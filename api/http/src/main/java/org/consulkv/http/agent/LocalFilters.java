package org.consulkv.http.agent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.format.filter.Filter;

/// Applies filters to the agent's own services, checks and members. A filter can take half a
/// second, so it waits for its turn on another thread, like a long query of a server.
///
/// Threading: thread-safe.
public final class LocalFilters {
  private final QueryEvaluator evaluator;

  /// @param workers as for [QueryEvaluator]
  public LocalFilters(Executor workers, Account waiting, Timers timers) {
    evaluator = new QueryEvaluator(workers, waiting, timers);
  }

  /// Returns the values that match the filter; at once if its text is empty. Fails if too many
  /// filters are waiting.
  <T> CompletableFuture<Listing<T>> select(
      CallerId caller, String text, Function<String, Filter<T>> parser, Listing<T> values) {
    if (text.isEmpty()) {
      return CompletableFuture.completedFuture(values);
    }
    long bytes = 2L * text.length() + values.bytes();
    return evaluator.supply(
        caller, bytes, () -> values.matching(parser.apply(text).withTimeLimit()));
  }

  /// Returns the result of a visit of all values; at once unless that is costly.
  <T, R> CompletableFuture<R> summarize(
      CallerId caller, Listing<T> values, Function<Listing<T>, R> summary) {
    return values.isCostly()
        ? evaluator.supply(caller, values.bytes(), () -> summary.apply(values))
        : CompletableFuture.completedFuture(summary.apply(values));
  }
}
