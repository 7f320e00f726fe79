package org.consulkv.server.engine.log;

import java.util.function.Supplier;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.AttemptTag;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.RecentOutcomes;
import org.consulkv.state.store.RecentOutcomes.Finding;
import org.consulkv.state.store.Store;

/// The server's side of retryable writes: decides whether a [WriteAttempt] may be proposed, and
/// what became of one. [RecentOutcomes] explains why the answers are right.
///
/// Threading: thread-safe, and cheap enough for every write.
public final class WriteAttempts {
  private final Store store;
  private final ReplicaStatus replica;
  private final CommandProposer writes;
  private final Supplier<String> cluster;

  /// @param cluster returns the identity of the cluster
  public WriteAttempts(
      Store store, ReplicaStatus replica, CommandProposer writes, Supplier<String> cluster) {
    this.store = store;
    this.replica = replica;
    this.writes = writes;
    this.cluster = cluster;
  }

  /// The position for a new attempt; [TermPosition#NONE] while the state is not valid, or awaits
  /// its version.
  public TermPosition position() {
    long term = term();
    return term == 0
        ? TermPosition.NONE
        : new TermPosition(Timeline.hash(cluster.get(), 1) | 1, term, store.snapshot().index());
  }

  /// The term of [#position].
  public long term() {
    return replica.hasValidState() && !store.snapshot().awaitsVersion()
        ? store.recentOutcomes().term()
        : 0;
  }

  /// Returns the proposer for the commands of an attempt. They get higher indexes than that of the
  /// attempt's position, also if the servers have returned to a copy of their data.
  ///
  /// @param accessor of the caller's token
  /// @throws AttemptRefusedException if the attempt is not for the present term
  public CommandProposer proposerFor(WriteAttempt attempt, String accessor) {
    TermPosition now = position();
    TermPosition after = attempt.after();
    if (!now.permitsAttempts()
        || after.cluster() != now.cluster()
        || after.term() != now.term()
        || Long.compareUnsigned(after.index(), now.index()) > 0) {
      throw new AttemptRefusedException(now);
    }
    return writes.tagging(
        new AttemptTag(attempt.agent(), attempt.number(), after.term(), tokenOf(accessor)),
        this::position);
  }

  /// Returns the record of an attempt that was applied.
  ///
  /// @param isFromAgent whether another agent asks. It gets a final answer from the leader of the
  ///   attempt's term, because no election is about to decide the attempt
  /// @throws AttemptRefusedException if it is lost for good
  /// @throws NoOutcomeException if this server does not know its outcome
  public Finding.Applied find(WriteAttempt attempt, boolean isFromAgent) {
    TermPosition after = attempt.after();
    RecentOutcomes recent = store.recentOutcomes();
    boolean isFinal = isFromAgent && replica.leads() && recent.term() == after.term();
    if (!after.permitsAttempts() || position().cluster() != after.cluster()) {
      throw new NoOutcomeException(isFinal);
    }
    return switch (recent.find(attempt.agent(), attempt.number(), after.term(), after.index())) {
      case Finding.Applied applied -> applied;
      case Finding.Lost _ -> throw new AttemptRefusedException(position());
      case Finding.Unknown _ -> throw new NoOutcomeException(isFinal);
    };
  }

  /// Returns the outcome of an attempt to the token that has made it.
  ///
  /// @throws ApiException as [#find], also if it was not kept or must not be acknowledged
  public Outcome outcome(WriteAttempt attempt, String accessor) {
    Finding.Applied applied = find(attempt, false);
    Outcome outcome = applied.outcome();
    if (outcome == null || applied.token() != tokenOf(accessor) || writes.isPaused()) {
      throw new NoOutcomeException(true);
    }
    return outcome;
  }

  private static long tokenOf(String accessor) {
    return Timeline.hash(accessor, 1);
  }
}
