package org.consulkv.consensus;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.consulkv.consensus.RaftRequest.Append;
import org.consulkv.consensus.RaftRequest.Entry;
import org.consulkv.consensus.RaftRequest.LogPosition;
import org.consulkv.consensus.RaftRequest.Reply;
import org.consulkv.consensus.RaftRequest.Snapshot;
import org.consulkv.consensus.RaftRequest.Vote;

/// Checks the invariants of Raft (figures 2 and 3 of the paper) on the messages of a group with at
/// least two voters. Each method throws an [AssertionError] if its message violates one.
///
/// A thread may be delayed between creating a message and sending it. So no rule depends on the
/// order in which two messages were sent, only on causality: a reply follows its request, and a
/// server knows a message only after this class has seen it.
///
/// Threading: not thread-safe.
final class RaftInvariants {
  private final Map<String, Server> servers = new HashMap<>();
  private final NavigableMap<Long, Leader> leaders = new TreeMap<>();

  /// Every entry that was sent, and the entry before it if a request named that.
  private final Map<LogPosition, Entry> entries = new HashMap<>();

  private final Map<LogPosition, LogPosition> predecessors = new HashMap<>();

  /// The entries that a leader has reported as committed, by index.
  private final List<Committed> committed = new ArrayList<>();

  /// A request that has reached its recipient.
  ///
  /// @param knownTerm the greatest term that the recipient had shown by then
  /// @param acknowledged the last entry that it had acknowledged to this leader by then
  record Delivery(RaftRequest request, long knownTerm, LogPosition acknowledged) {}

  /// @param term of the leader that reported it first
  private record Committed(LogPosition at, long term) {}

  /// @param logTerm the last term whose leader may have changed the voter's log before the vote
  private record Grant(Vote vote, long logTerm) {}

  private static final class Server {
    long term;
    long termBeforeRestart;
    final Map<Long, Vote> votes = new HashMap<>();
    final List<Grant> grants = new ArrayList<>();

    /// The terms in which it received entries or a snapshot.
    final NavigableSet<Long> logTerms = new TreeSet<>(Set.of(0L));

    /// The last entry that it acknowledged in each term.
    final Map<Long, LogPosition> acknowledged = new HashMap<>();

    LogPosition acknowledgedIn(long leaderTerm) {
      return acknowledged.getOrDefault(leaderTerm, LogPosition.NONE);
    }
  }

  /// The leader of one term, and the parts of its log that its requests have shown.
  private static final class Leader {
    final Vote candidacy;
    final Map<Long, LogPosition> log = new HashMap<>();
    final NavigableMap<Long, List<Set<String>>> configurations = new TreeMap<>();

    /// The last entry of its own term that a majority has acknowledged.
    long replicated = -1;

    Leader(Vote candidacy) {
      this.candidacy = candidacy;
    }

    long term() {
      return candidacy.term();
    }

    @Override
    public String toString() {
      return candidacy.from() + " in term " + term();
    }
  }

  void sent(RaftRequest request) {
    Server sender = server(request.from());
    if (request.term() < sender.termBeforeRestart) {
      throw violation("terms never decrease", "term before restart: " + sender.termBeforeRestart);
    }
    sender.term = Math.max(sender.term, request.term());
    switch (request) {
      case Vote vote -> recordVote(sender, vote);
      case Append append -> sentEntries(leader(append), append);
      case Snapshot snapshot -> {
        Leader leader = leader(snapshot);
        recordInLog(leader, snapshot.last());
        commit(leader, snapshot.last().index());
      }
    }
  }

  Delivery delivered(RaftRequest request) {
    Server recipient = server(request.to());
    if (request instanceof Snapshot
        || (request instanceof Append append && !append.entries().isEmpty())) {
      recipient.logTerms.add(request.term());
    }
    return new Delivery(request, recipient.term, recipient.acknowledgedIn(request.term()));
  }

  void replied(Delivery delivery, Reply reply) {
    RaftRequest request = delivery.request();
    Server server = server(request.to());
    if (reply.term() < delivery.knownTerm()
        || (reply.success() && request.term() < delivery.knownTerm())) {
      throw violation("terms never decrease", "earlier term: " + delivery.knownTerm());
    }
    if (reply.missing() <= delivery.acknowledged().index()) {
      throw violation("a follower has what it acknowledged", "that was " + delivery.acknowledged());
    }
    server.term = Math.max(server.term, reply.term());
    if (!reply.success()) {
      return;
    }
    server.term = Math.max(server.term, request.term());
    switch (request) {
      case Vote vote -> {
        recordVote(server, vote);
        var grant = new Grant(vote, Objects.requireNonNull(server.logTerms.floor(vote.term())));
        server.grants.add(grant);
        checkUpToDate(server, grant);
      }
      case Append append when !append.entries().isEmpty() ->
          acknowledge(append, append.entries().getLast().at());
      case Snapshot snapshot when snapshot.done() -> acknowledge(snapshot, snapshot.last());
      case Append _, Snapshot _ -> {}
    }
  }

  /// Called after the last message of a server that stops, and before its next one.
  void restarted(String id) {
    server(id).termBeforeRestart = server(id).term;
  }

  /// Summarizes what the messages have shown.
  @Override
  public String toString() {
    return "leaders=" + leaders.size() + " committed=" + committed.size();
  }

  private Server server(String id) {
    return servers.computeIfAbsent(id, _ -> new Server());
  }

  private static void recordVote(Server voter, Vote vote) {
    Vote earlier = voter.votes.putIfAbsent(vote.term(), vote);
    if (earlier != null && !earlier.from().equals(vote.from())) {
      throw violation("one vote per server and term", "earlier vote: " + earlier);
    }
  }

  /// An entry that is acknowledged in an earlier term than that of a vote was accepted before the
  /// vote, even if the acknowledgement is sent after it.
  private static void checkUpToDate(Server voter, Grant grant) {
    LogPosition stored = voter.acknowledgedIn(grant.logTerm());
    if (grant.logTerm() < grant.vote().term() && grant.vote().last().compareTo(stored) < 0) {
      throw violation(
          "votes only for logs that are up to date",
          "granted " + grant.vote() + " but acknowledged " + stored);
    }
  }

  private Leader leader(RaftRequest request) {
    Leader known = leaders.get(request.term());
    if (known != null) {
      if (!known.candidacy.from().equals(request.from())) {
        throw violation("one leader per term", "earlier leader: " + known);
      }
      return known;
    }
    Vote candidacy = server(request.from()).votes.get(request.term());
    if (candidacy == null || !candidacy.from().equals(request.from())) {
      throw violation("a majority elects the leader", "it was not a candidate");
    }
    var leader = new Leader(candidacy);
    leaders.put(request.term(), leader);
    recordInLog(leader, candidacy.last());
    committed.forEach(entry -> checkHas(leader, entry));
    return leader;
  }

  private void sentEntries(Leader leader, Append append) {
    LogPosition previous = append.previous();
    recordInLog(leader, previous);
    for (Entry entry : append.entries()) {
      recordInLog(leader, entry.at());
      checkMatches(entries, entry.at(), entry);
      if (!previous.equals(LogPosition.NONE)) {
        checkMatches(predecessors, entry.at(), previous);
      }
      if (!entry.voters().isEmpty()) {
        leader.configurations.put(entry.at().index(), entry.voters());
      }
      if (entry.at().index() == leader.candidacy.last().index() + 1) {
        checkElected(leader, entry);
      }
      previous = entry.at();
    }
    commit(leader, append.commit());
  }

  private static <T> void checkMatches(Map<LogPosition, T> known, LogPosition at, T value) {
    T earlier = known.putIfAbsent(at, value);
    if (earlier != null && !earlier.equals(value)) {
      throw violation("log matching", "for " + at + " first " + earlier + ", then " + value);
    }
  }

  /// The first entry of a Ratis leader repeats the configuration in which it was elected.
  private void checkElected(Leader leader, Entry first) {
    Predicate<String> voted =
        id -> {
          Vote vote = server(id).votes.get(leader.term());
          return vote != null && vote.from().equals(leader.candidacy.from());
        };
    if (first.voters().isEmpty() || !isMajority(first.voters(), voted)) {
      throw violation("a majority elects the leader", leader + " began with " + first);
    }
  }

  private void recordInLog(Leader leader, LogPosition at) {
    if (at.equals(LogPosition.NONE)) {
      return;
    }
    LogPosition earlier = leader.log.putIfAbsent(at.index(), at);
    if (earlier != null && !earlier.equals(at)) {
      throw violation("a leader only appends", leader + " replaced " + earlier + " by " + at);
    }
    if (at.index() < committed.size()) {
      checkHas(leader, committed.get((int) at.index()));
    }
  }

  private static void checkHas(Leader leader, Committed entry) {
    LogPosition at = entry.at();
    boolean tooShort = leader.term() > entry.term() && leader.candidacy.last().index() < at.index();
    if (leader.term() >= entry.term()
        && (tooShort || !leader.log.getOrDefault(at.index(), at).equals(at))) {
      throw violation("later leaders have every committed entry", leader + " lacks " + entry);
    }
  }

  private void acknowledge(RaftRequest request, LogPosition last) {
    Server follower = server(request.to());
    follower.acknowledged.merge(request.term(), last, (a, b) -> a.compareTo(b) < 0 ? b : a);
    follower.grants.forEach(grant -> checkUpToDate(follower, grant));

    // Only entries of the leader's own term are committed by counting (section 5.4.2).
    Leader leader = leader(request);
    long first = Math.max(leader.replicated, leader.candidacy.last().index()) + 1;
    long end = Math.max(last.index(), highestAcknowledged(leader));
    for (long index = first; index <= end; index++) {
      if (isReplicated(leader, index)) {
        leader.replicated = index;
      }
    }
  }

  private long highestAcknowledged(Leader leader) {
    return servers.values().stream()
        .mapToLong(server -> server.acknowledgedIn(leader.term()).index())
        .max()
        .orElseThrow();
  }

  /// Once a joint configuration is committed, the leader may have left it with an entry that it has
  /// not sent yet. The new voters suffice from then on.
  private boolean isReplicated(Leader leader, long index) {
    var configuration = Objects.requireNonNull(leader.configurations.floorEntry(index));
    List<Set<String>> voters = configuration.getValue();
    return isMajority(
        configuration.getKey() <= leader.replicated ? voters.subList(0, 1) : voters,
        id ->
            id.equals(leader.candidacy.from())
                || server(id).acknowledgedIn(leader.term()).index() >= index);
  }

  private static boolean isMajority(List<Set<String>> voters, Predicate<String> counts) {
    return voters.stream().allMatch(ids -> 2 * ids.stream().filter(counts).count() > ids.size());
  }

  /// A leader may report what it committed in an earlier term, so the acknowledgements may be of
  /// any term up to its own.
  private void commit(Leader reporter, long index) {
    if (index < committed.size()) {
      return;
    }
    Leader source =
        leaders.headMap(reporter.term(), true).descendingMap().values().stream()
            .filter(leader -> leader.replicated >= index)
            .findFirst()
            .orElseThrow(() ->
                violation(
                    "only entries that a majority acknowledged are committed",
                    reporter + " has a majority up to index " + reporter.replicated));
    for (LogPosition at : uncommittedEntries(source)) {
      if (at.index() <= index) {
        var entry = new Committed(at, reporter.term());
        committed.add(entry);
        leaders.values().forEach(leader -> checkHas(leader, entry));
      }
    }
  }

  /// The entries of the leader from the first one that is not known to be committed to the last one
  /// that a majority has.
  private Deque<LogPosition> uncommittedEntries(Leader leader) {
    Deque<LogPosition> found = new ArrayDeque<>();
    LogPosition at = new LogPosition(leader.term(), leader.replicated);
    while (at.index() >= committed.size()) {
      found.addFirst(at);
      at = predecessors.getOrDefault(at, LogPosition.NONE);
    }
    if (found.getFirst().index() != committed.size()) {
      throw violation("log matching", "no server sent the entry before " + found.getFirst());
    }
    if (!at.equals(LogPosition.NONE) && !at.equals(committed.getLast().at())) {
      throw violation("committed entries never change", at + " replaces " + committed.getLast());
    }
    return found;
  }

  private static AssertionError violation(String invariant, String evidence) {
    return new AssertionError("violated: " + invariant + "; " + evidence);
  }
}
