package org.consulkv.routing.router;

import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.view.Provenance;

/// **Which state has answered.** Every answer to a relayed request or a remote operation has one,
/// like the `ResponseHeader` of etcd's API; a call that is returned or lost has none. The receiver
/// gives it to [Positions#add], which is how an agent never goes back in time, reads its own
/// writes, and keeps a position for its next retryable write. Each request names the highest index
/// that the agents on its way have seen.
///
/// @param datacenter the one whose state it describes
/// @param cluster the timeline: a hash of the cluster's identity. Indexes compare only within one,
///   and a restore does not lower them. 0 if no state is known, so that the header proves nothing
/// @param index of a state that includes the answer
/// @param isLeaderless whether the sender is a server of that datacenter that has lost its leader
/// @param term the Raft term of the last entry that the sender has applied; 0 if the state is that
///   of another datacenter, or permits no retryable writes
/// @param applied the Raft index of that entry, which may hold many commands; 0 if unknown. A
///   follower passes on the leader's answer to a write when it has applied that entry too
public record ReplyHeader(
    String datacenter, long cluster, long index, boolean isLeaderless, long term, long applied) {
  public static final ReplyHeader NONE = of("", 0, 0, false);

  /// For a state that is known without its place in the log.
  public static ReplyHeader of(String datacenter, long cluster, long index, boolean isLeaderless) {
    return new ReplyHeader(datacenter, cluster, index, isLeaderless, 0, 0);
  }

  /// For the answer to a remote operation, whose provenance has the state.
  public static ReplyHeader of(String datacenter, Provenance state, long term) {
    return new ReplyHeader(
        datacenter, state.cluster(), state.stateIndex(), state.contact().isLeaderless(), term, 0);
  }

  /// The position that an attempt names.
  public TermPosition position() {
    return term == 0 ? TermPosition.NONE : new TermPosition(cluster, term, index);
  }
}
