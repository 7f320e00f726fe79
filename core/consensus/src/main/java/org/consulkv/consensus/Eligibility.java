package org.consulkv.consensus;

/// Limits the part that this server takes in elections and replication. It outlives the Ratis
/// server.
///
/// Threading: thread-safe.
final class Eligibility {

  private volatile long doubtTerm;
  private volatile long ledTerm;

  private volatile boolean abstains;

  /// Takes over what the files say, before Ratis starts.
  void restore(long storedDoubtTerm, long storedLedTerm) {
    doubtTerm = storedDoubtTerm;
    ledTerm = storedLedTerm;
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
        doubtTerm, Math.max(lastTerm - 1, ledTerm > doubtTerm ? ledTerm : 0));
  }

  /// Returns the term after which this server needs a new one to end its doubt; 0 if it has none.
  ///
  /// @param lastTerm of the last entry
  long openDoubt(long lastTerm) {
    return lastTerm > doubtTerm ? 0 : doubtTerm;
  }

  /// Whether to accept entries from the current leader, which may still count acknowledgements of
  /// entries that this server has lost.
  boolean follows(long leaderTerm) {
    return leaderTerm > doubtTerm;
  }

  /// Whether this server is sick and leaves leadership to others. It still votes.
  boolean abstains() {
    return abstains;
  }

  void abstain(boolean now) {
    abstains = now;
  }
}
