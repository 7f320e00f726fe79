package org.consulkv.consensus.election;

/// Restricts elections and replication on a server that may have lost acknowledged entries, or is
/// degraded (ADR 0610, ADR 0611). It outlives the Ratis server, which is restarted after failures.
///
/// Raft assumes that a server keeps what it acknowledged. When `LogDirectory` finds that the end of
/// the log is lost, it stores the server's current term as `lossTerm`: entries of terms up to that
/// one may be missing. The server is then in one of three states:
///
/// - Intact: `lossTerm` is 0, and Raft's rules apply unchanged.
/// - Possibly incomplete: its last entry has a term of at most `lossTerm`. It rejects entries,
///   heartbeats and snapshots from the leaders of those terms, [Ballot] counts its vote only under
///   conditions, and `HealthMonitor` reports that it needs a new term.
/// - Recovered: it holds an entry of a later term. `lossTerm` keeps its value but has no effect, so
///   no write is needed for this transition. A further loss raises `lossTerm` again.
///
/// Two invariants make this safe:
///
/// - The server acknowledges nothing more to a leader of a term up to `lossTerm`. That leader may
///   still count its earlier acknowledgements of entries that are gone. A leader of a later term
///   has never received one.
/// - [#completeness] never overstates. The leader of a term has all entries that were committed in
///   earlier terms, so by Raft's log matching property any log with an entry of that term has them
///   too. This also explains why such an entry completes the recovery. Having led a term counts
///   only if no loss was recorded in or after that term.
///
/// Independently, a degraded server abstains: it does not stand for election, but still votes. That
/// affects only which server leads, never safety.
///
/// Threading: thread-safe.
public final class Eligibility {

  private volatile long lossTerm;
  private volatile long ledTerm;

  private volatile boolean abstains;

  /// Sets the terms that were read from the files, before Ratis starts.
  public void restore(long storedLossTerm, long storedLedTerm) {
    lossTerm = storedLossTerm;
    ledTerm = storedLedTerm;
  }

  /// Records that this server has committed an entry as the leader of a term.
  public void led(long term) {
    ledTerm = term;
  }

  public long ledTerm() {
    return ledTerm;
  }

  /// Returns how complete this server's log is, to be sent with its vote. A log has all entries
  /// that were committed before the term of its last entry. A former leader also has those of its
  /// own term, because Ratis commits only what the leader has synced, unless it has lost entries
  /// since.
  ///
  /// @param lastTerm of the last entry
  public LogCompleteness completeness(long lastTerm) {
    return new LogCompleteness(lossTerm, Math.max(lastTerm - 1, ledTerm > lossTerm ? ledTerm : 0));
  }

  /// Returns the highest term in which this server may have lost acknowledged entries, or 0 once it
  /// holds an entry of a later term.
  ///
  /// @param lastTerm of the last entry
  public long unrecoveredLossTerm(long lastTerm) {
    return lastTerm > lossTerm ? 0 : lossTerm;
  }

  /// Whether to accept requests from the leader of this term. A leader from before the loss may
  /// still count acknowledgements of entries that this server no longer has.
  public boolean follows(long leaderTerm) {
    return leaderTerm > lossTerm;
  }

  /// Whether this server is degraded and does not stand for election. It still votes.
  public boolean abstains() {
    return abstains;
  }

  public void abstain(boolean now) {
    abstains = now;
  }
}
