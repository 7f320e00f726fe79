package org.consulkv.gossip.swim;

import org.jspecify.annotations.Nullable;

/// The state of one member, as this member sees it.
///
/// Threading: confined to the gossip loop.
final class MemberEntry {
  private Node node;
  private String id = "";
  private long incarnation;
  private NodeState state;
  private long stateSinceNanos;
  private @Nullable Suspicion suspicion;
  private TimerQueue.@Nullable Entry deadline;

  MemberEntry(Node node, long incarnation, NodeState state, long nowNanos) {
    this.node = node;
    this.incarnation = incarnation;
    this.state = state;
    stateSinceNanos = nowNanos;
  }

  String name() {
    return node.name();
  }

  Node node() {
    return node;
  }

  /// The id in the node's description; empty if it has none.
  String id() {
    return id;
  }

  void setId(String newId) {
    id = newId;
  }

  long incarnation() {
    return incarnation;
  }

  NodeState state() {
    return state;
  }

  /// Whether the member is dead or has left.
  boolean isGone() {
    return state.isGone();
  }

  /// Whether the member has been in its present state for at least `nanos`.
  boolean isInStateFor(long nanos, long nowNanos) {
    return nowNanos - stateSinceNanos >= nanos;
  }

  NodeRecord record() {
    return new NodeRecord(node, incarnation, state);
  }

  @Nullable Suspicion suspicion() {
    return suspicion;
  }

  void update(Node newNode, long newIncarnation) {
    node = newNode;
    incarnation = newIncarnation;
  }

  void setState(NodeState newState, long newIncarnation, long nowNanos) {
    incarnation = newIncarnation;
    if (state != newState) {
      state = newState;
      stateSinceNanos = nowNanos;
    }
    if (newState != NodeState.SUSPECT) {
      suspicion = null;
      setDeadline(null);
    }
  }

  void setSuspicion(Suspicion newSuspicion) {
    suspicion = newSuspicion;
  }

  void setDeadline(TimerQueue.@Nullable Entry newDeadline) {
    if (deadline != null) {
      deadline.cancel();
    }
    deadline = newDeadline;
  }
}
