package org.consulkv.http.forward;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.server.Server;

/// Lets clients read their own writes: after another server has executed a write, its response is
/// delayed until this agent's state contains the write. A following read from the same agent
/// returns it, even a stale read or a DNS query.
///
/// Threading: thread-safe.
public final class ReadYourWrites {
  /// Longest delay. The write is committed in any case, and this agent may be far behind.
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private final Optional<Server> server;
  private volatile Wait latest = new Wait(0, CompletableFuture.completedFuture(null));

  private record Wait(long index, CompletableFuture<Void> reached) {}

  /// @param server empty on a client agent
  public ReadYourWrites(Optional<Server> server) {
    this.server = server;
  }

  /// Index of the last log entry that was applied; 0 on a client agent.
  long applied() {
    return server.map(Server::appliedIndex).orElse(0L);
  }

  /// Completes when the entry was applied, or after the timeout. The writes of one entry share the
  /// future and its timer.
  CompletableFuture<Void> reached(long index) {
    Wait known = latest;
    if (known.index() != index) {
      known = new Wait(index, startWaiting(index));
      latest = known;
    }
    return known.reached();
  }

  private CompletableFuture<Void> startWaiting(long index) {
    CompletableFuture<Void> applied =
        server
            .map(it -> it.reached(index))
            .orElseGet(() -> CompletableFuture.completedFuture(null));
    return applied.isDone()
        ? applied
        : applied.copy().completeOnTimeout(null, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
