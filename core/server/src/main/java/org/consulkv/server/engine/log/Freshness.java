package org.consulkv.server.engine.log;

/// The guarantee with which a query was answered.
public enum Freshness {
  /// The state had every write that was acknowledged before the query began.
  CURRENT,
  /// The state was not compared with that of the leader.
  STALE,
  /// There was no leader, and [QueryOptions#maxLeaderless] permitted an answer.
  LEADERLESS
}
