package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.consulkv.testkit.time.VirtualTime;

/// Simulates the logs of a leader and one follower, reduced to the indexes of one term, and the
/// requests between them. A test decides what happens to each request.
final class SimulatedFollower implements LogReplicator.Follower {
  static final Duration HEARTBEAT = Duration.ofMillis(100);
  static final long LATER_TERM = 9;
  private static final int ENTRIES_PER_REQUEST = 3;

  private final VirtualTime time;
  private final Readers readers;
  final List<InTransit> sent = new ArrayList<>();

  /// First, last and last committed entry of the leader.
  long leaderFirst;

  long leaderLast = -1;
  long leaderCommit = -1;

  /// Last and last committed entry of the follower.
  long last = -1;

  long commit = -1;

  /// State of the follower as the leader knows it.
  private long next;

  private long match = -1;
  private long knownCommit = -1;
  private long heartbeatAtNanos;

  boolean hasReaders = true;
  int snapshots;
  long laterTerm;

  record InTransit(AppendEntriesRequestProto request, int generation) {}

  SimulatedFollower(VirtualTime time) {
    this.time = time;
    readers = new Readers(time);
    readers.setTest(() -> hasReaders);
  }

  void heartbeatSent() {
    heartbeatAtNanos = time.nanos() + HEARTBEAT.toNanos();
  }

  /// Other servers form a majority and commit the entries at once.
  void appendToLeader(int entries) {
    leaderLast += entries;
    leaderCommit = leaderLast;
  }

  /// Truncates the beginning of the leader's log, which a snapshot covers.
  void truncateLeader(int kept) {
    leaderFirst = Math.max(leaderFirst, leaderCommit + 1 - kept);
  }

  boolean isUpToDate() {
    return last == leaderLast && commit == leaderCommit;
  }

  /// Delivers the request and its reply.
  LogReplicator.SentRequest accept(InTransit transit) {
    AppendEntriesRequestProto request = transit.request();
    long previous = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
    if (previous > last) {
      return reply(transit, AppendResult.INCONSISTENCY);
    }
    int count = request.getEntriesCount();
    if (count > 0) {
      last = Math.max(last, request.getEntries(count - 1).getIndex());
    }
    commit = Math.max(commit, Math.min(request.getLeaderCommit(), last));
    match = Math.max(match, previous + count);
    next = Math.max(next, match + 1);
    knownCommit = Math.max(knownCommit, commit);
    return reply(transit, AppendResult.SUCCESS);
  }

  LogReplicator.SentRequest reply(InTransit transit, AppendResult result) {
    var reply =
        AppendEntriesReplyProto.newBuilder()
            .setResult(result)
            .setTerm(result == AppendResult.NOT_LEADER ? LATER_TERM : 1)
            .setNextIndex(last + 1)
            .build();
    return new LogReplicator.SentRequest(
        transit.request(), transit.generation(), readers.report(reply), null);
  }

  LogReplicator.SentRequest lose(InTransit transit) {
    return new LogReplicator.SentRequest(
        transit.request(), transit.generation(), null, new IOException("connection lost"));
  }

  @Override
  public long heartbeatDueMillis() {
    return Duration.ofNanos(heartbeatAtNanos - time.nanos()).toMillis();
  }

  @Override
  public boolean hasUnsentEntries() {
    return next <= leaderLast;
  }

  @Override
  public boolean isNearlyCurrent() {
    return next > leaderLast - ENTRIES_PER_REQUEST && next >= leaderFirst;
  }

  @Override
  public long leaderCommitIndex() {
    return leaderCommit;
  }

  @Override
  public long commitIndex() {
    return knownCommit;
  }

  @Override
  public AppendEntriesRequestProto newRequest(boolean heartbeat) {
    var request = AppendEntriesRequestProto.newBuilder().setLeaderCommit(leaderCommit);
    if (next > 0) {
      request.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(next - 1));
    }
    long end = heartbeat ? next : Math.min(leaderLast + 1, next + ENTRIES_PER_REQUEST);
    for (long index = next; index < end; index++) {
      request.addEntries(LogEntryProto.newBuilder().setTerm(1).setIndex(index));
    }
    return request.build();
  }

  @Override
  public void send(AppendEntriesRequestProto request, int generation) {
    heartbeatSent();
    next += request.getEntriesCount();
    sent.add(new InTransit(request, generation));
  }

  @Override
  public void resendFrom(long index) {
    next = Math.min(next, Math.max(index, match + 1));
  }

  @Override
  public void resolveConflict(long expected) {
    next = expected;
  }

  @Override
  public void laterTerm(long term) {
    laterTerm = term;
  }

  @Override
  public boolean needsSnapshot() {
    return next < leaderFirst;
  }

  @Override
  public boolean installSnapshot() {
    snapshots++;
    last = Math.max(last, leaderFirst - 1);
    commit = Math.max(commit, leaderFirst - 1);
    match = Math.max(match, leaderFirst - 1);
    next = match + 1;
    return true;
  }

  @Override
  public String toString() {
    return "follower "
        + last
        + " committed "
        + commit
        + ", leader "
        + leaderFirst
        + ".."
        + leaderLast
        + " committed "
        + leaderCommit
        + ", next "
        + next;
  }
}
