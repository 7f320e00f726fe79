package org.consulkv.server.engine.log;

/// How current the result of a read must be.
public enum Consistency {
  /// The API's default mode. Linearizable here, which is stronger than in Consul.
  DEFAULT,
  /// Linearizable; a majority confirms the leader.
  CONSISTENT,
  /// The local state without a barrier, with or without a leader.
  STALE
}
