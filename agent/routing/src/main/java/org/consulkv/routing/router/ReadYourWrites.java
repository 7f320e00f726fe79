package org.consulkv.routing.router;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.ApplyWait;
import org.consulkv.ports.Timers;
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
  private final Optional<ApplyWait> applies;
  private volatile Wait latest = new Wait(0, CompletableFuture.completedFuture(true));

  private record Wait(long index, CompletableFuture<Boolean> reached) {}

  /// @param server empty on a client agent
  public ReadYourWrites(Optional<Server> server, Timers timers) {
    this.server = server;
    applies = server.map(it -> new ApplyWait(it::reached, timers, TIMEOUT));
  }

  /// Index of the last log entry that was applied; 0 on a client agent.
  public long applied() {
    return server.map(Server::appliedIndex).orElse(0L);
  }

  /// Completes when the entry was applied, or after the timeout. The writes of one entry share the
  /// future and its timer.
  public CompletableFuture<Boolean> reached(long index) {
    Wait known = latest;
    if (known.index() != index) {
      known = new Wait(index, startWaiting(index));
      latest = known;
    }
    return known.reached();
  }

  /// A degraded server does not wait: the leader answers its reads.
  private CompletableFuture<Boolean> startWaiting(long index) {
    return applies.isEmpty() || server.orElseThrow().replica().needsOtherServer()
        ? CompletableFuture.completedFuture(false)
        : applies.get().await(index);
  }
}
