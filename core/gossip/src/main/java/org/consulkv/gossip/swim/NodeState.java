package org.consulkv.gossip.swim;

import java.util.Optional;

/// The state of a member in the failure detector.
public enum NodeState {
  ALIVE(0),
  /// Did not answer a probe; it is declared dead unless it refutes this in time.
  SUSPECT(1),
  /// Did not refute the suspicion in time.
  DEAD(2),
  /// Announced that it leaves.
  LEFT(3);

  private final int number;

  NodeState(int number) {
    this.number = number;
  }

  /// The number of the state in messages.
  public int number() {
    return number;
  }

  public static Optional<NodeState> of(long number) {
    for (NodeState state : values()) {
      if (state.number == number) {
        return Optional.of(state);
      }
    }
    return Optional.empty();
  }

  boolean isGone() {
    return this == DEAD || this == LEFT;
  }
}
