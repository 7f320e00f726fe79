package org.consulkv.state.activity;

/// The leader and the voters, by the names of their nodes.
///
/// @param term the leader's Raft term
/// @param voters sorted, and separated by commas
public record Servers(String leader, long term, String voters) {
  /// Before the first were recorded.
  public static final Servers NONE = new Servers("", 0, "");

  /// Whether both have the same leader from the same election.
  public boolean hasLeaderOf(Servers other) {
    return term == other.term && leader.equals(other.leader);
  }
}
