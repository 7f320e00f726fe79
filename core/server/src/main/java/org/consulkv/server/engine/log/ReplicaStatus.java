package org.consulkv.server.engine.log;

import java.time.Duration;
import org.consulkv.server.engine.error.UnusableStateException;

/// Facts about this server's copy of the state, without access to its contents (ADR 0612).
///
/// Threading: thread-safe, and cheap enough for every request.
public interface ReplicaStatus {
  boolean leads();

  /// Whether this server knows a leader, and is degraded or has no state yet.
  boolean prefersLeader();

  /// Whether the state is a correct, if old, state of the cluster. It is not from the start until
  /// the server has loaded or fetched it, and while it is damaged. Nothing may be answered from it
  /// then, and no token may be resolved (ADR 0613).
  boolean hasValidState();

  /// Whether no leader has confirmed the state since this server started. It may then be much older
  /// than the cluster's, so that a missing token or certificate proves nothing.
  boolean isUnconfirmed();

  /// Whether even stale reads belong on another server.
  boolean needsOtherServer();

  /// Records that another server has answered a query of this one from a state with this index.
  void recordRelayed(long index);

  /// The highest index from [#recordRelayed].
  long relayedIndex();

  /// Whether this server has relayed an answer from a later state than its own, and cannot catch up
  /// because it has lost its leader.
  boolean isStuckBehindItsAnswers();

  /// The error for a request that [#needsOtherServer]. It omits the detail of the condition,
  /// because the caller may not be authenticated.
  UnusableStateException refusal();

  /// The values of the headers `X-Consul-KnownLeader` and `X-Consul-LastContact`.
  Contact contact();

  /// The index of the state.
  long index();

  /// Changes whenever the state is replaced as a whole.
  long generation();

  /// When this server last heard from the leader.
  ///
  /// @param last time since then; zero on the leader
  record Contact(boolean knownLeader, Duration last) {
    /// For client agents, which have no state that could be behind.
    public static final Contact NONE = new Contact(false, Duration.ZERO);

    public static final Duration MAX_ELECTION = Duration.ofSeconds(3);

    static final Contact LEADER = new Contact(true, Duration.ZERO);

    /// Whether the leader has been silent for longer than most elections take.
    public boolean isLeaderless() {
      return last.compareTo(MAX_ELECTION) > 0;
    }

    /// The values for an answer that [lacks a leader][Freshness#lacksLeader].
    public Contact withoutLeader() {
      return new Contact(false, last);
    }

    /// Whether the values are those of a leader, which most responses have.
    public boolean isCurrent() {
      return knownLeader && last.isZero();
    }
  }
}
