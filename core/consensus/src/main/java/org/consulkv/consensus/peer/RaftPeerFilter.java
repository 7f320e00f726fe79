package org.consulkv.consensus.peer;

import org.consulkv.base.binary.Bytes;

/// Decides with which servers this one exchanges Raft messages. Servers that were lost before a
/// cluster was recovered may start again with their old logs; they and the servers of the recovered
/// cluster must neither vote for each other nor replicate entries to each other.
///
/// Threading: thread-safe. Called for every message, so implementations must not block.
public interface RaftPeerFilter {
  /// Accepts every server; for a log without a cluster identity.
  RaftPeerFilter NONE =
      new RaftPeerFilter() {
        @Override
        public Bytes identity() {
          return Bytes.EMPTY;
        }

        @Override
        public boolean accepts(Bytes other) {
          return true;
        }

        @Override
        public boolean mayVote() {
          return true;
        }

        @Override
        public boolean isMember() {
          return true;
        }

        @Override
        public void refusedBy(String serverId) {}
      };

  /// Identity of the cluster that this server belongs to, sent with every message; empty before the
  /// server belongs to one.
  Bytes identity();

  /// Whether a server with this identity belongs to the same cluster.
  ///
  /// @param other empty if the other server sent none
  boolean accepts(Bytes other);

  /// Whether this server may vote and stand for election.
  boolean mayVote();

  /// Whether this server may send and receive Raft messages at all.
  boolean isMember();

  /// Another server refused a message, possibly because it belongs to another cluster.
  void refusedBy(String serverId);
}
