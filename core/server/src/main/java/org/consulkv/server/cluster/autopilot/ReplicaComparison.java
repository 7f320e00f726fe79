package org.consulkv.server.cluster.autopilot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.peer.ChecksumReport;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.state.Checksum;
import org.consulkv.state.ChecksumHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that this server's state has diverged from that of the cluster, and triggers its repair
/// (ADR 0182). Raft guarantees equal logs, not equal states: after a bug in applying a command or
/// in loading a snapshot, a server would answer from wrong data indefinitely.
///
/// All servers apply the same commands, so their checksums at the same index must be equal. In each
/// round, this server asks the other live members of the Raft group for a sample of their recent
/// checksums, and pairs each with its own at that index. It then takes the latest index at which a
/// majority of all voters, not counting itself, reports one checksum. The round ends in one of
/// three ways:
///
/// - _Diverged:_ that checksum differs from this server's. [LogHealth#diverged] makes the state
///   invalid, and the log replaces it by the leader's. Until then, this server offers no checksums
///   and ignores those of others.
/// - _Agreed:_ the checksums are equal.
/// - _Undecided:_ there is no such majority, or one of the conditions below is not met.
///
/// Unless it has diverged itself, the leader also logs each server that differs from it, and
/// reports it to autopilot through [#differs]. That alone repairs nothing, because the leader may
/// be the one that is wrong.
///
/// **A server declares only itself diverged**, by the same rule whether it leads or not, and only
/// if:
///
/// - Its state is valid and was not replaced during the round. Otherwise the pairs may describe a
///   state that it no longer has.
/// - No member ran another build when it last answered, because either build may have the bug.
/// - It is a member of the Raft group, and each voter was counted once.
///
/// **Why this is safe.** Any two majorities share a voter, so at one index at most one checksum has
/// a majority. The servers that have it keep their state, and only a minority of the voters can be
/// declared diverged at that index. A server that is silent or too far behind gives no vote, while
/// the majority is still that of all voters: it can delay a detection, but not cause one. With two
/// voters, neither is ever outvoted. The majority is not proven right, so a repair keeps the old
/// files.
///
/// Threading: guarded by its own lock, which is not held during calls to other servers or the log.
public final class ReplicaComparison {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaComparison.class);
  private static final HexFormat HEX = HexFormat.of();

  /// Interval between comparisons.
  public static final Duration PERIOD = Duration.ofSeconds(10);

  /// The interval after a start, when the state has just been read from disk, and while checksums
  /// differ.
  static final Duration SHORT_PERIOD = Duration.ofSeconds(1);

  private static final int ROUNDS_AFTER_START = 20;

  private final String self;
  private final ClusterMembers pool;
  private final ServerClient calls;
  private final Supplier<LogStatus> log;
  private final LogHealth health;
  private final ChecksumHistory own;
  private final PeriodicTask task;

  /// Ids of the servers whose data differed in the last comparison; empty unless this server leads.
  private final Set<String> different = new TreeSet<>();

  /// Ids of the servers that ran another release when they last answered.
  private final Set<String> otherRelease = new TreeSet<>();

  private long rounds;
  private volatile long divergedIndex;

  /// The checksums of this server and of another at one index.
  private record Pair(long index, long here, long there) {
    boolean differs() {
      return here != there;
    }
  }

  /// @param pairs the newest first; empty if the server did not answer, has no valid state, or is
  ///   far ahead or behind
  private record Answer(ClusterMember server, List<Pair> pairs) {}

  /// @param self this server's node id
  /// @param own checksums of this server's state
  public ReplicaComparison(
      String self,
      ClusterMembers pool,
      ServerClient calls,
      Supplier<LogStatus> log,
      LogHealth health,
      ChecksumHistory own,
      Timers timers) {
    this.self = self;
    this.pool = pool;
    this.calls = calls;
    this.log = log;
    this.health = health;
    this.own = own;
    task = new PeriodicTask("replica_comparison", timers, Backoff.fixed(PERIOD), this::compareAll);
  }

  public void start() {
    task.startAfter(SHORT_PERIOD);
  }

  public void stop() {
    task.stop();
  }

  /// Returns the checksums for other servers; none while the state is empty or wrong.
  public List<Checksum> sample() {
    return health.condition().hasValidState() ? own.alignedSample() : List.of();
  }

  /// Whether the server's data differed in the last comparison. Only the leader has results.
  public synchronized boolean differs(String id) {
    return different.contains(id);
  }

  /// The index of this server's state when it was last found to have diverged; 0 if it never was.
  public long divergedIndex() {
    return divergedIndex;
  }

  /// Number of servers whose data differs from this one's. Only the leader has results.
  public synchronized int differing() {
    return different.size();
  }

  private CompletableFuture<Duration> compareAll(PeriodicTask.Round round) {
    long generation = own.generation();
    List<CompletableFuture<Answer>> calling = otherServers().stream().map(this::ask).toList();
    return CompletableFuture.allOf(calling.toArray(CompletableFuture[]::new))
        .thenApply(_ -> {
          List<Answer> answers =
              calling.stream()
                  .map(CompletableFuture::join)
                  .filter(answer -> !answer.pairs().isEmpty())
                  .toList();
          // A repair replaces the state before it ends, so the condition must be read first.
          boolean current =
              health.condition().hasValidState()
                  && own.generation() == generation
                  && round.isCurrent();
          evaluate(current ? answers : List.of());
          return pause(answers);
        });
  }

  private List<ClusterMember> otherServers() {
    Set<String> ids =
        log.get().peers().stream()
            .map(Peer::id)
            .filter(id -> !id.equals(self))
            .collect(Collectors.toSet());
    synchronized (this) {
      different.retainAll(ids);
      otherRelease.retainAll(ids);
    }
    // A server that was renamed is in the pool twice, and must count once.
    return List.copyOf(
        pool.members().stream()
            .filter(member -> ids.contains(member.id()) && member.isAlive())
            .collect(Collectors.toMap(ClusterMember::id, member -> member, (one, _) -> one))
            .values());
  }

  /// A server that does not answer is skipped until the next comparison.
  private CompletableFuture<Answer> ask(ClusterMember server) {
    return calls
        .checksums(server)
        .handle((report, failure) ->
            failure == null ? received(server, report) : new Answer(server, List.of()));
  }

  /// Pairs the reported checksums with this server's as soon as the answer arrives. The history is
  /// a ring buffer, and may have overwritten them by the time the slowest server answers.
  private synchronized Answer received(ClusterMember server, ChecksumReport report) {
    if (report.sameRelease()) {
      otherRelease.remove(server.id());
    } else {
      otherRelease.add(server.id());
    }
    List<Pair> pairs = new ArrayList<>();
    for (Checksum their : report.checksums()) {
      own.at(their.index())
          .ifPresent(here -> pairs.add(new Pair(their.index(), here, their.value())));
    }
    return new Answer(server, pairs);
  }

  private void evaluate(List<Answer> answers) {
    LogStatus status = log.get();
    Pair agreed = latestOfMajority(answers, status.peers()).orElse(null);
    if (agreed != null && agreed.differs() && haveOneRelease()) {
      divergedIndex = own.sample().stream().mapToLong(Checksum::index).max().orElse(agreed.index());
      // Makes the state invalid, which prevents a second report.
      health.diverged(
          "the checksum at index "
              + agreed.index()
              + " is "
              + HEX.toHexDigits(agreed.here())
              + ", a majority of the voters has "
              + HEX.toHexDigits(agreed.there()));
    } else if (status.leads()) {
      answers.forEach(this::record);
    } else {
      synchronized (this) {
        different.clear();
      }
    }
  }

  /// Returns the latest checksum that a majority of all voters has, without counting this server.
  private Optional<Pair> latestOfMajority(List<Answer> answers, List<Peer> peers) {
    if (peers.stream().noneMatch(peer -> peer.id().equals(self))) {
      return Optional.empty(); // removed, or still reading the members of earlier times
    }
    Set<String> voters =
        peers.stream().filter(Peer::voter).map(Peer::id).collect(Collectors.toSet());
    Map<Pair, Long> votes =
        answers.stream()
            .filter(answer -> voters.contains(answer.server().id()))
            .flatMap(answer -> answer.pairs().stream().distinct())
            .collect(Collectors.groupingBy(pair -> pair, Collectors.counting()));
    return votes.entrySet().stream()
        .filter(vote -> vote.getValue() > voters.size() / 2)
        .map(Map.Entry::getKey)
        .max(Comparator.comparingLong(Pair::index));
  }

  private synchronized boolean haveOneRelease() {
    return otherRelease.isEmpty();
  }

  private synchronized void record(Answer answer) {
    ClusterMember server = answer.server();
    Pair latest = answer.pairs().getFirst();
    if (!latest.differs()) {
      different.remove(server.id());
    } else if (different.add(server.id())) {
      LOG.atError()
          .addKeyValue("server", server.name())
          .addKeyValue("id", server.id())
          .addKeyValue("index", latest.index())
          .addKeyValue("checksum", HEX.toHexDigits(latest.there()))
          .addKeyValue("leader_checksum", HEX.toHexDigits(latest.here()))
          .log("server has different data than the leader at the same index");
    }
  }

  private synchronized Duration pause(List<Answer> answers) {
    rounds++;
    boolean differs =
        !different.isEmpty()
            || answers.stream().anyMatch(answer -> answer.pairs().getFirst().differs());
    return differs || rounds < ROUNDS_AFTER_START ? SHORT_PERIOD : PERIOD;
  }
}
