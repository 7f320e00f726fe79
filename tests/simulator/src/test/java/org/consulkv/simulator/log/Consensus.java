package org.consulkv.simulator.log;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RaftState;
import org.consulkv.consensus.ratis.LastContact;
import org.consulkv.ports.LogStatus.Role;
import org.jspecify.annotations.Nullable;

/// Decides on one server who leads and which entries are committed.
///
/// A server learns everything from messages, as in Raft. So the faults of the network produce what
/// callers of the log have to survive: late news of an election, two servers that both lead, and
/// entries that are committed or lost after their proposal has failed. Two shortcuts through shared
/// memory remove most of Raft:
///
/// - A message carries the leader's whole log, which is one reference to an [Entry]. There is no
///   log matching, no next index, and no retry except the next heartbeat.
/// - [LogGroup#newTerm] gives every candidate a term of its own. Votes need no record, and cannot
///   split.
///
/// The roles and their transitions are those of Ratis:
///
/// - A **follower** forgets its leader after the election timeout, and polls the voters. They agree
///   if they have not heard from a leader recently, and its log is as recent as theirs.
/// - With a majority, or when the leader transfers leadership, it becomes a **candidate** in a new
///   term, and asks for votes.
/// - With a majority again it is the **leader**, and appends a configuration. It is ready when it
///   has applied that. It steps down when it learns of a later term, when no majority has responded
///   for the longest election timeout, or when its own removal is committed.
///
/// A leader counts only acknowledgements of its own term's entries, and votes compare logs. So
/// every leader has all committed entries, which [LogGroup#committed] checks.
///
/// Failing disks, damaged files and degraded servers are left to the fault suite.
///
/// Threading: confined to the simulation's thread.
final class Consensus implements RaftState {
  private final Host host;
  private final Disk disk;
  private final Applier<?> applier;
  private final Runnable onStepDown;
  private final Duration timeout;
  final LastContact lastContact;

  private @Nullable String leader;
  private boolean leaderHasExited;
  private @Nullable Election election;
  private @Nullable Leadership leadership;
  private long electionDueNanos;

  /// A round of requests for votes.
  ///
  /// @param isPoll whether it only asks if the candidate could win, and changes no term
  private record Election(boolean isPoll, Set<String> votes) {}

  /// The state of a leader during one term.
  private static final class Leadership {
    final long firstIndex;
    final long startNanos;

    /// The latest acknowledgement of each server, including this one.
    final Map<String, Acknowledgement> acknowledgements = new HashMap<>();

    /// A server that receives entries before it becomes a member.
    @Nullable String joining;

    Leadership(long firstIndex, long startNanos) {
      this.firstIndex = firstIndex;
      this.startNanos = startNanos;
    }
  }

  private record Acknowledgement(long index, long atNanos) {}

  /// Everything that a leader has. It is also the heartbeat.
  private record Append(
      String leader, long term, Entry last, long commitIndex, Disk.@Nullable Snapshot snapshot) {}

  Consensus(Host host, Applier<?> applier, Runnable onStepDown) {
    this.host = host;
    this.disk = host.disk;
    this.applier = applier;
    this.onStepDown = onStepDown;
    this.timeout = host.group.settings.electionTimeout();
    this.lastContact = new LastContact(host.clock);
  }

  void start() {
    postponeElection();
    checkElectionTimeout();
    if (isSoleVoter()) {
      stand();
    }
  }

  @Override
  public String id() {
    return host.id;
  }

  @Override
  public long term() {
    return disk.term;
  }

  @Override
  public boolean leads() {
    return leadership != null && applier.appliedIndex() >= leadership.firstIndex;
  }

  @Override
  public Optional<String> leader() {
    return Optional.ofNullable(leader);
  }

  @Override
  public long commitIndex() {
    return applier.commitIndex();
  }

  @Override
  public List<Set<String>> voters() {
    return List.of(new LinkedHashSet<>(disk.last.voters()));
  }

  /// Whether this server is the leader, ready or not.
  boolean isElected() {
    return leadership != null;
  }

  boolean isSoleVoter() {
    return disk.last.voters().equals(List.of(host.id));
  }

  Role role() {
    if (leadership != null) {
      return Role.LEADER;
    }
    if (election != null) {
      return Role.CANDIDATE;
    }
    return disk.last.peers.stream().anyMatch(peer -> peer.id().equals(host.id) && !peer.voter())
        ? Role.LISTENER
        : Role.FOLLOWER;
  }

  private void postponeElection() {
    electionDueNanos = host.clock.nanos() + timeout.plus(host.upTo(timeout)).toNanos();
  }

  private void checkElectionTimeout() {
    if (host.clock.nanos() - electionDueNanos >= 0) {
      postponeElection();
      poll();
    }
    host.after(Duration.ofNanos(electionDueNanos - host.clock.nanos()), this::checkElectionTimeout);
  }

  /// Reports that the sockets of another server have closed.
  void exited(String other) {
    if (other.equals(leader) && leadership == null) {
      leaderHasExited = true;
      host.after(
          host.upTo(timeout.dividedBy(10)),
          () -> {
            if (leaderHasExited && other.equals(leader)) {
              host.report(LogEvent.EARLY_ELECTION);
              poll();
            }
          });
    }
  }

  /// A server whose removal may be uncommitted still stands: it may have the only log that can win.
  private void poll() {
    if (leadership == null
        && (disk.last.voters().contains(host.id)
            || (disk.last.peersIndex > commitIndex()
                && disk.last.upTo(disk.last.peersIndex - 1).voters().contains(host.id)))) {
      leader = null;
      requestVotes(true);
    }
  }

  /// Starts an election without a poll.
  void stand() {
    enter(host.group.newTerm());
    postponeElection();
    requestVotes(false);
  }

  private void requestVotes(boolean isPoll) {
    var round = new Election(isPoll, new HashSet<>());
    election = round;
    long term = disk.term;
    Entry last = disk.last;
    for (String voter : last.voters()) {
      if (!voter.equals(host.id)) {
        host.send(
            voter,
            other -> {
              boolean agrees = other.consensus.vote(isPoll, term, last);
              other.host.send(
                  host.id,
                  _ -> {
                    if (agrees && !host.isStopped()) {
                      count(round, voter);
                    }
                  });
            });
      }
    }
    count(round, host.id);
  }

  private boolean vote(boolean isPoll, long term, Entry last) {
    boolean isRecent = last.isAtLeastAsRecentAs(disk.last);
    if (isPoll) {
      boolean hasLeader =
          leader != null && !leaderHasExited && lastContact.elapsed().compareTo(timeout) < 0;
      return isRecent && leadership == null && !hasLeader;
    }
    enter(term);
    if (isRecent && term == disk.term) {
      postponeElection();
      return true;
    }
    return false;
  }

  @SuppressWarnings("ReferenceEquality") // rounds with equal votes are still different rounds
  private void count(Election round, String voter) {
    if (round == election) {
      round.votes().add(voter);
      if (disk.last.hasMajority(round.votes()::contains)) {
        if (round.isPoll()) {
          stand();
        } else {
          lead();
        }
      }
    }
  }

  private void lead() {
    election = null;
    leader = host.id;
    var started = new Leadership(disk.last.index + 1, host.clock.nanos());
    leadership = started;
    host.group.elected(host.id, disk.term);
    append(disk.last.configure(disk.term, disk.last.peers));
    scheduleHeartbeat(started);
  }

  private void scheduleHeartbeat(Leadership mine) {
    host.after(
        RatisLogConfig.heartbeatInterval(host.group.settings.raftMultiplier()),
        () -> {
          if (!mine.equals(leadership)) {
            return;
          }
          Duration limit = timeout.multipliedBy(2);
          if (host.hasPassed(limit, mine.startNanos)
              && !disk.last.hasMajority(id -> id.equals(host.id) || hasResponded(id, limit))) {
            host.report(LogEvent.LEADER_LOST_MAJORITY);
            stepDown();
          } else {
            replicate(mine);
            scheduleHeartbeat(mine);
          }
        });
  }

  /// Adopts a term if it is later than this server's.
  private void enter(long term) {
    if (term > disk.term) {
      disk.term = term;
      stepDown();
    }
  }

  private void stepDown() {
    election = null;
    leader = null;
    if (leadership != null) {
      leadership = null;
      lastContact.update();
      postponeElection();
      onStepDown.run();
    }
  }

  /// Appends the successor of the last entry; only on the leader.
  void append(Entry entry) {
    Leadership mine = Objects.requireNonNull(leadership);
    disk.last = entry;
    replicate(mine);
    host.soon(() -> acknowledged(host.id, entry.term, entry.index));
  }

  /// Sends entries also to this server, which is no member yet; null for none.
  void setJoining(@Nullable String id) {
    if (leadership != null) {
      leadership.joining = id;
      replicate(leadership);
    }
  }

  private void replicate(Leadership mine) {
    var message = new Append(host.id, disk.term, disk.last, commitIndex(), disk.snapshot);
    Set<String> receivers = new LinkedHashSet<>();
    disk.last.peers.forEach(peer -> receivers.add(peer.id()));
    if (mine.joining != null) {
      receivers.add(mine.joining);
    }
    receivers.remove(host.id);
    receivers.forEach(id -> host.send(id, other -> other.consensus.receive(message)));
  }

  private void receive(Append message) {
    enter(message.term());
    boolean isNew = false;
    if (message.term() == disk.term) {
      election = null;
      leader = message.leader();
      leaderHasExited = false;
      lastContact.update(disk.term);
      postponeElection();
      isNew = !disk.last.isAtLeastAsRecentAs(message.last());
      if (isNew) {
        installSnapshotIfNeeded(message);
        disk.last = message.last();
      }
      applier.commit(message.last().upTo(message.commitIndex()));
    }
    long term = disk.term;
    long index = term == message.term() ? message.last().index : -1;
    Runnable reply =
        () ->
            host.send(
                message.leader(), other -> other.consensus.acknowledged(host.id, term, index));
    if (isNew) {
      host.soon(reply);
    } else {
      reply.run();
    }
  }

  private void installSnapshotIfNeeded(Append message) {
    Disk.Snapshot snapshot = message.snapshot();
    if (snapshot != null && snapshot.at().index > commitIndex()) {
      Entry lastPurged =
          snapshot.at().upTo(snapshot.at().index - host.group.settings.trailingEntries());
      if (!disk.last.contains(lastPurged)) {
        disk.snapshot = snapshot;
        applier.commit(snapshot.at());
        host.report(LogEvent.SNAPSHOT_INSTALLED);
      }
    }
  }

  private void acknowledged(String server, long term, long index) {
    enter(term);
    Leadership mine = leadership;
    if (mine == null || term < disk.term) {
      return;
    }
    long highest = Math.max(index, acknowledgedIndex(server));
    mine.acknowledgements.put(server, new Acknowledgement(highest, host.clock.nanos()));
    // As in Ratis, a commit also needs the leader's own sync.
    long candidate = acknowledgedIndex(host.id);
    for (; candidate > commitIndex() && candidate >= mine.firstIndex; candidate--) {
      long needed = candidate;
      if (disk.last.hasMajority(id -> acknowledgedIndex(id) >= needed)) {
        commit(mine, disk.last.upTo(needed));
        return;
      }
    }
  }

  private void commit(Leadership mine, Entry entry) {
    host.group.committed(host.id, entry);
    applier.commit(entry);
    replicate(mine);
    if (!entry.voters().contains(host.id)) {
      host.soon(() -> {
        if (mine.equals(leadership)) {
          stepDown();
        }
      });
    }
  }

  /// The last entry that a server has acknowledged to this leader; -1 if there is none.
  long acknowledgedIndex(String server) {
    Acknowledgement last = leadership == null ? null : leadership.acknowledgements.get(server);
    return last == null ? -1 : last.index();
  }

  boolean hasResponded(String server, Duration within) {
    Acknowledgement last = leadership == null ? null : leadership.acknowledgements.get(server);
    return last != null && !host.hasPassed(within, last.atNanos());
  }

  /// Drops the entries that this leader has not synced, as a power failure does.
  void loseUnsyncedEntries() {
    if (leadership != null) {
      disk.last = disk.last.upTo(Math.max(acknowledgedIndex(host.id), leadership.firstIndex - 1));
    }
  }
}
