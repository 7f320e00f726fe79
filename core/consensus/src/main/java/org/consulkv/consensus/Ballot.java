package org.consulkv.consensus;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Counts the votes of one election, some of which may come from servers that lost the end of their
/// log. `tests/model` checks the rule (ADR 0611).
///
/// A vote is firm if the candidate is known to have every committed entry that the voter may have
/// lost. The candidate needs a majority of firm votes, or the votes of all: then no server has more
/// than it.
///
/// Threading: guarded by its own lock.
final class Ballot {
  private final List<Set<String>> groups;
  private final LogCompleteness own;
  private final Map<String, LogCompleteness> votes = new HashMap<>();

  /// @param groups the voters; two groups while the configuration changes
  Ballot(List<Set<String>> groups, String candidate, LogCompleteness own) {
    this.groups = groups;
    this.own = own;
    votes.put(candidate, own);
  }

  synchronized void add(String voter, LogCompleteness vote) {
    votes.put(voter, vote);
    notifyAll();
  }

  /// Whether Ratis, which counts the candidate and every vote that it sees, may see this one.
  synchronized boolean counts(LogCompleteness vote) {
    return (isFirm(own) && isFirm(vote)) || groups.stream().allMatch(this::elects);
  }

  /// Blocks until the vote [#counts]. Ratis interrupts the thread when the election ends.
  synchronized void await(LogCompleteness vote) throws InterruptedException {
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

  /// The candidate's log is at least as complete as that of each server that voted for it.
  private boolean isFirm(LogCompleteness vote) {
    return votes.values().stream().anyMatch(other -> other.completeTerm() >= vote.doubtTerm());
  }
}
