package org.consulkv.consensus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the part that this server takes in elections and replication. It outlives the Ratis
/// server.
///
/// Threading: thread-safe.
final class Eligibility {
  private static final Logger LOG = LoggerFactory.getLogger(Eligibility.class);

  private volatile long doubtTerm;
  private volatile long ledTerm;
  private volatile boolean followsOldRelease;
  private volatile boolean abstains;

  /// Takes over what the files say, before Ratis starts.
  void restore(long storedDoubtTerm, long storedLedTerm) {
    doubtTerm = storedDoubtTerm;
    ledTerm = storedLedTerm;
    followsOldRelease = false;
  }

  /// Records that this server has committed an entry as the leader of a term.
  void led(long term) {
    ledTerm = term;
  }

  long ledTerm() {
    return ledTerm;
  }

  /// An entry follows everything that was committed in earlier terms. A leader also has all that
  /// its own term committed, because Ratis commits only what the leader has synced.
  ///
  /// @param lastTerm of the last entry
  LogCompleteness completeness(long lastTerm) {
    return new LogCompleteness(
        followsOldRelease ? 0 : doubtTerm,
        Math.max(lastTerm - 1, ledTerm > doubtTerm ? ledTerm : 0));
  }

  /// Returns the term after which this server needs a new one to end its doubt; 0 if it has none.
  ///
  /// @param lastTerm of the last entry
  long openDoubt(long lastTerm) {
    return lastTerm > doubtTerm || followsOldRelease ? 0 : doubtTerm;
  }

  /// Whether to accept entries from the current leader, which may still count acknowledgements of
  /// entries that this server has lost.
  ///
  /// @param renewsTerm false for a leader of release 1.0.0, which would not start a new term
  boolean follows(long leaderTerm, boolean renewsTerm) {
    if (leaderTerm <= doubtTerm && !renewsTerm && !followsOldRelease) {
      followsOldRelease = true;
      LOG.warn(
          "the leader runs release 1.0.0: treating the damaged end of the log as unacknowledged");
    }
    return leaderTerm > doubtTerm || followsOldRelease;
  }

  /// Whether this server is sick and leaves leadership to others. It still votes.
  boolean abstains() {
    return abstains;
  }

  void abstain(boolean now) {
    abstains = now;
  }
}
