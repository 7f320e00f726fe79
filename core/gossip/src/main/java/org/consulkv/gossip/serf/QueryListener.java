package org.consulkv.gossip.serf;

import org.consulkv.base.binary.Bytes;

/// Receives the answers to a query of this member.
///
/// Threading: called on the gossip loop; must not block.
public interface QueryListener {
  /// The member received the query.
  default void acked(String from) {}

  void answered(String from, Bytes payload);

  /// The query timed out; no more answers follow.
  void ended();
}
