package org.consulkv.state.activity;

/// The leader and the voters, by the names of their nodes.
///
/// @param term the leader's Raft term
/// @param voters sorted, and separated by commas
/// @param cluster the identity of the cluster, which a recovery changes; empty if it is unknown,
///   and before [org.consulkv.state.StateVersion#UNIQUE_ACTIVITY_IDS]
public record Servers(String leader, long term, String voters, String cluster) {
  /// Before the first were recorded.
  public static final Servers NONE = new Servers("", 0, "");

  public Servers(String leader, long term, String voters) {
    this(leader, term, voters, "");
  }

  /// Whether the cluster was recovered since the others were recorded.
  boolean isRecoveryOf(Servers earlier) {
    return !earlier.cluster.isEmpty() && !cluster.equals(earlier.cluster);
  }

  /// Whether both have the same leader from the same election.
  public boolean hasLeaderOf(Servers other) {
    return term == other.term && leader.equals(other.leader);
  }
}
