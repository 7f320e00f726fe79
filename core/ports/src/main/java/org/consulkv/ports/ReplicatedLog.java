package org.consulkv.ports;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consulkv.base.binary.Bytes;

/// An ordered log of commands that is replicated to a majority of servers. Every server applies the
/// commands to its [StateMachine].
///
/// Threading: thread-safe. Futures complete on the log's own threads, which must not be blocked.
///
/// @param <R> type of the outcome of a command
public interface ReplicatedLog<R> extends AutoCloseable {
  CompletableFuture<Void> NOTHING_DEFERRED = CompletableFuture.completedFuture(null);

  /// Proposes a command. The future completes with its outcome, after the command is durable on a
  /// majority and applied on this server. It fails with a [LogException], whose reason says whether
  /// the command can still be applied later.
  CompletableFuture<R> propose(Bytes command);

  /// Runs calls of [#propose] so that their commands share an entry if they fit, and thus one
  /// commit. They must not block.
  default void proposeTogether(Runnable proposals) {
    proposals.run();
  }

  /// A barrier for linearizable reads: when it completes, the local state contains everything that
  /// was acknowledged to any client before the call. It is already complete if no other server has
  /// to be asked. Fails with a [LogException] if there is no leader.
  CompletableFuture<Void> readBarrier();

  /// Like [#readBarrier], but a follower waits only briefly for the entries that it lacks.
  ///
  /// @return false if it still lacks them, so that the leader has to answer the read
  default CompletableFuture<Boolean> tryReadBarrier() {
    return readBarrier().thenApply(_ -> true);
  }

  /// The current status of this server and its peers. May be slightly outdated.
  LogStatus status();

  /// Whether this server is the leader, as in [#status]. Cheap enough to call for every request.
  default boolean leads() {
    return status().leads();
  }

  /// The leader's node id, as in [#status]. Cheap enough to call for every request.
  default Optional<String> leader() {
    return status().leader();
  }

  /// Time since the last contact with the leader, as in [#status]. Cheap enough to call for every
  /// request.
  default Duration lastContact() {
    return status().lastContact();
  }

  /// For how long this server has heard from no leader between those of two terms. Leaders in
  /// between, which may have lasted for a moment only, do not start the count again.
  ///
  /// @return zero if that is unknown, as after a restart or for an earlier term.
  default Duration timeWithoutLeader(long afterTerm, long term) {
    return Duration.ZERO;
  }

  /// Index of the last applied entry, for [#reached] on any server. It need not equal that of
  /// [#status], which counts from 1. Cheap enough to call for every request.
  default long appliedIndex() {
    return status().appliedIndex();
  }

  /// Completes when the entry with this index has been applied on this server. Already complete for
  /// a log with only one server.
  default CompletableFuture<Void> reached(long index) {
    return CompletableFuture.completedFuture(null);
  }

  /// Sets the test whether clients read the state of this server, or wait for it. While they do
  /// not, a follower may apply an entry a few milliseconds later, which saves messages. The test
  /// must not block.
  default void setReaders(BooleanSupplier hasReaders) {}

  /// Completes when this server has applied what it has [put off][#setReaders] for lack of readers,
  /// or after a few milliseconds. Usually it is already complete, and it never fails.
  default CompletableFuture<Void> deferredApplied() {
    return NOTHING_DEFERRED;
  }

  /// Changes the members of the Raft group.
  default LogMembership membership() {
    return LogMembership.fixed("the servers of this log cannot be changed");
  }

  /// Says whether this server and the others make progress.
  default LogHealth health() {
    return LogHealth.ALWAYS_HEALTHY;
  }

  /// Registers a listener that is called on the log's thread, in order, whenever this server gains
  /// or loses leadership. A new leader has applied all entries of earlier terms when it is called.
  void onLeadership(LeadershipListener listener);

  /// Registers a listener that is called when this server or another one has begun to accept
  /// commands as the leader, and possibly at other times. It must not block.
  default void onLeaderReady(Runnable listener) {}

  /// Writes a snapshot now and truncates the log up to it.
  CompletableFuture<Void> compact();

  /// Stops this server's log. The outcome of commands in flight is unknown.
  ///
  /// @throws CloseTimeoutException if it hangs
  @Override
  void close();

  /// Is notified when this server gains or loses leadership.
  interface LeadershipListener {
    void leads(boolean leader);
  }
}
