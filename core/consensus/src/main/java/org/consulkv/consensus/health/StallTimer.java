package org.consulkv.consensus.health;

/// Measures for how long work has been pending without progress. It adds up the steps between
/// samples, so that its owner can leave out pauses of the whole process.
///
/// Threading: confined to its owner.
final class StallTimer {
  private boolean wasPending;
  private long position;
  private long millis;

  /// Returns the duration of the current stall; 0 if there is none.
  ///
  /// @param reached changes with every progress
  long sample(boolean pending, long reached, long stepMillis) {
    millis = pending && wasPending && reached == position ? millis + stepMillis : 0;
    wasPending = pending;
    position = reached;
    return millis;
  }
}
