package org.consulkv.server.engine.log;

/// The guarantee with which a query was answered.
public enum Freshness {
  /// The state had every write that was acknowledged before the query began.
  CURRENT,
  /// The state was not compared with that of the leader.
  STALE,
  /// The sender of a stale read has seen a later state, and there was no leader to catch up with.
  BEHIND,
  /// There was no leader, and [QueryOptions#maxLeaderless] permitted an answer.
  LEADERLESS;

  /// Whether the answer must report that there is no leader, even if one has returned meanwhile.
  public boolean lacksLeader() {
    return this == BEHIND || this == LEADERLESS;
  }
}
