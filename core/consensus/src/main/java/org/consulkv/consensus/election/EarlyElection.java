package org.consulkv.consensus.election;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.time.Durations;
import org.consulkv.consensus.peer.PeerCalls;
import org.consulkv.consensus.peer.PeerMessages;
import org.consulkv.consensus.peer.RaftState;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces a crashed leader without waiting for the election timeout (ADR 0830).
///
/// An election deposes the leader even if it fails, because it raises the term. And one that fails
/// is repeated only after a timeout. So a follower first polls the other voters, as in a pre-vote,
/// and starts an election only if it would win. The pre-vote of Ratis cannot be used: it is refused
/// for an election timeout after the last heartbeat.
///
/// States of a voter:
///
/// - Following: its leader has not crashed. It refuses every poll. One that knows no leader starts
///   none, but answers as a waiting one if it has seen the crash.
/// - Waiting: the [CrashDetector] reports its leader. It waits one [#STEP] for each surviving voter
///   with a smaller id, so that the first one usually polls alone. It agrees to a poll about the
///   same leader and term, if the candidate's log is at least as up to date as its own.
/// - Backing: it has agreed to a poll, or runs its own. It refuses other candidates and starts no
///   poll, until its own poll has failed or [#BACKING] has passed.
/// - Standing: its poll has the votes that a [Ballot] demands, and Ratis holds the election.
///
/// A voter backs one candidate at a time, so two polls cannot both succeed and split the votes.
/// After a failed poll it waits again, for one step more than at first. A candidate with a short
/// log keeps failing, until one with a longer log has its turn. Occasionally, above all with five
/// voters, no poll succeeds before the election timeout, which then starts the election as usual. A
/// degraded server only answers.
///
/// The election itself follows all rules, and Raft allows one at any time. So a wrong or late
/// answer to a poll costs at most an unnecessary election. Reads use no lease that it could break.
///
/// Threading: thread-safe; `this` guards whom it backs.
public final class EarlyElection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);

  static final String METHOD = "raft.poll";

  /// Longer than a poll takes in a datacenter.
  static final Duration STEP = Duration.ofMillis(15);

  /// Time for a candidate to store its vote and ask for the others. Also the timeout of a poll.
  static final Duration BACKING = Duration.ofMillis(200);

  private final Supplier<? extends @Nullable Voter> state;
  private final PeerCalls peers;
  private final Predicate<String> hasCrashed;
  private final Eligibility eligibility;
  private final Clock clock;
  private final PeriodicTask task;

  /// The last term in which this server has waited for its turn. Confined to the rounds of `task`.
  private long awaitedTerm;

  private @Nullable Candidacy backed;
  private long backedNanos;

  /// The Raft server.
  public interface Voter extends RaftState {
    /// The last entry of its log or snapshot.
    TermIndex lastEntry();

    /// Starts an election without a pre-vote, unless the term of `last` has ended.
    ///
    /// @return whether it has started
    CompletableFuture<Boolean> stand(String leader, TermIndex last);
  }

  /// A server that wants to replace the leader of a term.
  ///
  /// @param last the last entry of the candidate
  private record Candidacy(String candidate, String leader, long term, TermIndex last) {
    void writeTo(DataOutputStream out) throws IOException {
      out.writeUTF(candidate);
      out.writeUTF(leader);
      out.writeLong(term);
      out.writeLong(last.getTerm());
      out.writeLong(last.getIndex());
    }

    static Candidacy readFrom(DataInputStream in) throws IOException {
      return new Candidacy(
          in.readUTF(),
          in.readUTF(),
          in.readLong(),
          TermIndex.valueOf(in.readLong(), in.readLong()));
    }
  }

  /// @param state returns null while this server may not vote
  public EarlyElection(
      Supplier<? extends @Nullable Voter> state,
      PeerCalls peers,
      Predicate<String> hasCrashed,
      Eligibility eligibility,
      Clock clock,
      Timers timers) {
    this.state = state;
    this.peers = peers;
    this.hasCrashed = hasCrashed;
    this.eligibility = eligibility;
    this.clock = clock;
    task = new PeriodicTask("early_election", timers, Backoff.EVERY_SECOND, _ -> round());
    task.startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  public void registerMethods(RpcMethods methods) {
    methods.on(
        METHOD,
        request ->
            CompletableFuture.completedFuture(
                PeerMessages.decode(request, in -> answer(in.readUTF(), Candidacy.readFrom(in)))));
  }

  /// Checks whether the leader is among the crashed servers.
  public void crashNoticed() {
    task.wake();
  }

  @Override
  public void close() {
    task.close();
  }

  /// Returns the candidacy that this server could make; empty unless its leader has crashed.
  private Optional<Candidacy> candidacy(Voter self) {
    long term = self.term();
    return self.leader()
        .filter(hasCrashed)
        .map(leader -> new Candidacy(self.id(), leader, term, self.lastEntry()));
  }

  private CompletableFuture<Duration> round() {
    Voter self = state.get();
    Candidacy own = self == null ? null : candidacy(self).orElse(null);
    if (self == null || own == null) {
      return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
    }
    List<Set<String>> groups = self.voters();
    List<String> survivors =
        groups.stream()
            .flatMap(Set::stream)
            .filter(hasCrashed.negate())
            .distinct()
            .sorted()
            .toList();
    int rank = survivors.indexOf(self.id());
    // Ratis refuses to stand before it has an entry of the leader's term.
    if (rank < 0 || eligibility.abstains() || own.last().getTerm() < own.term()) {
      return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
    }
    boolean isFirstRound = awaitedTerm != own.term();
    awaitedTerm = own.term();
    if (isFirstRound && rank > 0) {
      return CompletableFuture.completedFuture(Durations.multiply(STEP, rank));
    }
    Duration pause = Durations.multiply(STEP, rank + 1);
    if (!back(own)) {
      return CompletableFuture.completedFuture(pause);
    }
    var ballot = new Ballot(groups, self.id(), eligibility.completeness(own.last().getTerm()));
    return poll(own, survivors, ballot)
        .thenCompose(won -> won ? stand(self, own) : CompletableFuture.completedFuture(false))
        .thenApply(stands -> {
          if (!stands) {
            withdraw(own);
          }
          return pause;
        });
  }

  /// Completes as soon as the ballot elects this server, or when all have answered.
  private CompletableFuture<Boolean> poll(Candidacy own, List<String> voters, Ballot ballot) {
    var won = new CompletableFuture<Boolean>();
    var unanswered = new AtomicInteger(voters.size());
    for (String voter : voters) {
      AsyncErrors.whenDone(
          voter.equals(own.candidate())
              ? CompletableFuture.completedFuture(Optional.<LogCompleteness>empty())
              : ask(voter, own),
          (vote, failure) -> {
            if (failure == null) {
              vote.ifPresent(completeness -> ballot.add(voter, completeness));
            }
            if (unanswered.decrementAndGet() == 0 || ballot.elects()) {
              won.complete(ballot.elects());
            }
          });
    }
    return won;
  }

  private CompletableFuture<Optional<LogCompleteness>> ask(String voter, Candidacy own) {
    Bytes request =
        PeerMessages.encode(out -> {
          out.writeUTF(voter); // another server may have its address now
          own.writeTo(out);
        });
    return peers
        .call(voter, METHOD, request, BACKING)
        .thenApply(answer ->
            Optional.of(answer)
                .filter(vote -> !vote.isEmpty())
                .map(vote ->
                    PeerMessages.decode(
                        vote, in -> new LogCompleteness(in.readLong(), in.readLong()))));
  }

  /// Returns the completeness of this server's log if it agrees, and nothing otherwise.
  private Bytes answer(String voter, Candidacy other) {
    Voter self = state.get();
    if (self == null || !self.id().equals(voter)) {
      return Bytes.EMPTY;
    }
    TermIndex last = self.lastEntry();
    // A server that has just restarted may not have heard from the leader yet.
    boolean sharesLeader = self.leader().orElse(other.leader()).equals(other.leader());
    if (!sharesLeader
        || !hasCrashed.test(other.leader())
        || self.term() > other.term()
        || last.compareTo(other.last()) > 0
        || !back(other)) {
      return Bytes.EMPTY;
    }
    LogCompleteness vote = eligibility.completeness(last.getTerm());
    return PeerMessages.encode(out -> {
      out.writeLong(vote.lossTerm());
      out.writeLong(vote.completeTerm());
    });
  }

  /// Returns false if this server backs another candidate. A repeated poll does not extend the
  /// time, or a candidate that cannot win would keep its supporters from polling.
  private synchronized boolean back(Candidacy candidacy) {
    long now = clock.nanos();
    if (backed == null
        || backed.term() != candidacy.term()
        || now - backedNanos >= BACKING.toNanos()) {
      backed = candidacy;
      backedNanos = now;
    }
    return backed.candidate().equals(candidacy.candidate());
  }

  private synchronized void withdraw(Candidacy own) {
    if (own.equals(backed)) {
      backed = null;
    }
  }

  private static CompletableFuture<Boolean> stand(Voter self, Candidacy own) {
    return self.stand(own.leader(), own.last())
        .thenApply(stands -> {
          if (stands) {
            LOG.atWarn()
                .addKeyValue("leader", own.leader())
                .addKeyValue("term", own.term())
                .log("the leader's process has exited, starting an election");
          }
          return stands;
        });
  }
}
