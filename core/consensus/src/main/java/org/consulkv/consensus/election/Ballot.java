package org.consulkv.consensus.election;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.ports.Invariant;

/// Counts the votes of one election, some of which may come from servers that lost the end of their
/// log (ADR 0611).
///
/// Raft elects a leader with all committed entries because every majority contains a server that
/// has each of them, and that server refuses a candidate that lacks it. A server that truncated a
/// damaged entry no longer refuses. Ignoring its vote is not enough: after a power failure every
/// log may end in a torn write, which looks the same, and no leader could be elected.
///
/// Each vote therefore carries a [LogCompleteness]: the term up to which the voter may have lost
/// entries, and the term up to which its log is known to be complete. A vote is *firm* if the
/// candidate or any of its voters is complete up to the term of that possible loss. The vote of a
/// server that never lost entries is always firm. The candidate wins if, in each group of voters,
/// it has a majority of firm votes or the votes of all.
///
/// Ratis knows only plain majorities, so `Elections` withholds each granted vote from it until the
/// vote [#counts]. A vote moves from withheld to released, and never back:
///
/// - at once, if both it and the candidate's own vote are firm;
/// - otherwise when the ballot as a whole elects the candidate. If that never happens, the election
///   times out.
///
/// Invariant: if the votes that Ratis sees, with the candidate's own, are a majority, then the
/// candidate wins by the rule above.
///
/// The rule is safe because the candidate's log is at least as up to date as that of each of its
/// voters. Take an acknowledged write. A majority of firm votes includes a server that stored it.
/// If that server still has the write, Raft's argument applies. If it lost the write, another log
/// in the ballot is complete through that term, and so is the candidate's. With the votes of all,
/// every surviving copy was compared with the candidate's log.
///
/// `tests/model` checks the rule for a fixed set of voters. Its README describes the limit: once
/// every copy of an entry is destroyed, the entries of earlier terms that it committed can be lost
/// too.
///
/// Threading: guarded by its own lock.
public final class Ballot {
  private final List<Set<String>> groups;
  private final LogCompleteness own;
  private final Map<String, LogCompleteness> votes = new HashMap<>();

  /// @param groups the voters; two groups while the configuration changes
  public Ballot(List<Set<String>> groups, String candidate, LogCompleteness own) {
    Invariant.check(!groups.isEmpty(), "a ballot without voters would count any vote");
    this.groups = groups;
    this.own = own;
    votes.put(candidate, own);
  }

  public synchronized void add(String voter, LogCompleteness vote) {
    votes.put(voter, vote);
    notifyAll();
  }

  /// Whether this vote may be released to Ratis, which counts the candidate's own vote and every
  /// vote that it receives.
  synchronized boolean counts(LogCompleteness vote) {
    return (isFirm(own) && isFirm(vote)) || elects();
  }

  /// Whether the candidate wins with the votes so far.
  synchronized boolean elects() {
    return groups.stream().allMatch(this::elects);
  }

  /// Blocks until the vote [#counts]. Ratis interrupts the thread when the election ends.
  public synchronized void await(LogCompleteness vote) throws InterruptedException {
    while (!counts(vote)) {
      wait();
    }
  }

  private boolean elects(Set<String> group) {
    long firm =
        votes.entrySet().stream()
            .filter(vote -> group.contains(vote.getKey()) && isFirm(vote.getValue()))
            .count();
    return 2 * firm > group.size() || votes.keySet().containsAll(group);
  }

  /// Whether the candidate has every committed entry that this voter may have lost. Any log in the
  /// ballot can prove that, because the candidate's log is at least as up to date as each of them.
  private boolean isFirm(LogCompleteness vote) {
    return votes.values().stream().anyMatch(other -> other.completeTerm() >= vote.lossTerm());
  }
}
