package org.consulkv.simulator.log;

/// A rare situation that a [LogGroup] has reached.
public enum LogEvent {
  /// A server was elected after another one had led.
  LEADER_CHANGED,
  /// A follower started an election before the timeout, because the leader's sockets closed.
  EARLY_ELECTION,
  LEADERSHIP_TRANSFERRED,
  /// A leader stepped down because no majority responded.
  LEADER_LOST_MAJORITY,
  /// A leader accepted a command although another one had been elected in a later term.
  DEPOSED_LEADER_ACCEPTED_PROPOSAL,
  /// An entry was committed although its proposer was notified of a failure, or had crashed.
  FAILED_PROPOSAL_COMMITTED,
  /// Such an entry was replaced by that of a later leader.
  FAILED_PROPOSAL_LOST,
  /// A follower could not apply in time what the leader had committed, for a read.
  FOLLOWER_LAGGED,
  SNAPSHOT_INSTALLED,
  /// A restarted server has loaded an older state than it had before.
  RESTARTED_WITH_OLDER_STATE,
  /// A change of the members was committed.
  MEMBERS_CHANGED;

  /// Receives the events of all servers.
  @FunctionalInterface
  public interface Listener {
    /// @param server the node id
    void happened(String server, LogEvent event);
  }
}
