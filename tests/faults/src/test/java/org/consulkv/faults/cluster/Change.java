package org.consulkv.faults.cluster;

/// Changes of the members of a cluster.
public enum Change {
  /// A further server joins.
  JOIN,
  /// A further server joins and is killed and restarted twice meanwhile.
  JOIN_INTERRUPTED,
  /// The leader leaves.
  LEAVE,
  /// A follower is killed and removed with `consul operator raft remove-peer`.
  REMOVE,
  /// A follower is killed for good, and a further server replaces it.
  REPLACE
}
