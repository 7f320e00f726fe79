package org.consulkv.server.engine.log;

/// A point that the replicated state has reached. An agent must know one before it can make a
/// [WriteAttempt].
///
/// @param cluster a hash of the cluster's identity
/// @param term the Raft term of the last applied entry
/// @param index the index of the state
public record TermPosition(long cluster, long term, long index) {
  /// Stands for "send the write without an attempt".
  public static final TermPosition NONE = new TermPosition(0, 0, 0);

  public boolean permitsAttempts() {
    return term != 0;
  }
}
