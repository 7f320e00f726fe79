package org.consulkv.server.engine.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.configentry.ConfigCommand;

/// Proposes commands that can take long to apply, and can be repeated at will, one at a time. Other
/// writes then wait for one of them instead of all.
///
/// Threading: thread-safe.
final class SlowCommands {
  private final AtomicReference<CompletableFuture<?>> last =
      new AtomicReference<>(CompletableFuture.completedFuture(null));

  /// Starts the proposal at once or, for a slow command, when the previous one has ended.
  CompletableFuture<Outcome> inTurn(
      Command command, Supplier<CompletableFuture<Outcome>> proposal) {
    // Each change of a configuration entry validates all discovery chains.
    if (!(command instanceof ConfigCommand)) {
      return proposal.get();
    }
    // Only dependent stages, which complete without recursion however many are waiting.
    var previous = new CompletableFuture<CompletableFuture<?>>();
    CompletableFuture<Outcome> outcome =
        previous
            .thenCompose(other -> other.handle((_, _) -> true))
            .thenCompose(_ -> proposal.get());
    previous.complete(last.getAndSet(outcome));
    return outcome;
  }
}
