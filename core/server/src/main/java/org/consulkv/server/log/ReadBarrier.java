package org.consulkv.server.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.Store;

/// Prepares reads: first wait for [#barrier], then run the query on [#snapshot].
///
/// Threading: thread-safe.
public final class ReadBarrier {
  private static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

  private final ReplicatedLog<Outcome> log;
  private final Store store;
  private final LeaderRetry leaderWait;

  public ReadBarrier(ReplicatedLog<Outcome> log, Store store, LeaderRetry leaderWait) {
    this.log = log;
    this.store = store;
    this.leaderWait = leaderWait;
  }

  /// Completes when [#snapshot] satisfies the consistency mode. If `isDone` is true, the caller can
  /// continue on its own thread; otherwise the future completes on a thread of the log, which must
  /// not be blocked. Fails with an [ApiException].
  public CompletableFuture<Void> barrier(Consistency consistency) {
    return switch (consistency) {
      case STALE -> COMPLETED;
      case DEFAULT, CONSISTENT -> leaderWait.call(log::readBarrier);
    };
  }

  /// The latest state of this server.
  public Snapshot snapshot() {
    return store.snapshot();
  }

  /// The values of the headers `X-Consul-KnownLeader` and `X-Consul-LastContact`.
  public Contact contact() {
    if (log.leads()) {
      return Contact.LEADER;
    }
    return new Contact(log.leader().isPresent(), log.lastContact());
  }

  /// When this server last heard from the leader.
  ///
  /// @param last time since then; zero on the leader
  public record Contact(boolean knownLeader, Duration last) {
    /// For client agents, which have no state that could be behind.
    public static final Contact NONE = new Contact(false, Duration.ZERO);

    static final Contact LEADER = new Contact(true, Duration.ZERO);

    /// Whether the values are those of a leader, which most responses have.
    public boolean isCurrent() {
      return knownLeader && last.isZero();
    }
  }
}
