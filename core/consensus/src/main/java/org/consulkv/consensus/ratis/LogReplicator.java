package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides what the leader sends to one follower and when: up to [#MAX_REQUESTS] requests with
/// entries at a time, heartbeats, and a snapshot if the log no longer has the entries that the
/// follower needs.
///
/// A follower applies an entry when it learns that it is committed. Each request says so, but the
/// next one may be far away. So the leader announces a commit in a heartbeat of its own, which
/// costs the follower nearly as much as the entry did. It does that at once if the follower has
/// readers. Otherwise it waits for [#ANNOUNCE_DELAY], in which the next entry may carry the news.
///
/// Threading: one thread at a time, except for [#unanswered] and [#isResponsive].
final class LogReplicator {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplicator.class);

  /// Limit of unanswered requests with entries.
  static final int MAX_REQUESTS = 4;

  /// Limit of unanswered heartbeats.
  static final int MAX_HEARTBEATS = 8;

  /// Delay before sending again after a request was lost.
  static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  /// The longest delay of a commit for a follower without readers.
  static final Duration ANNOUNCE_DELAY = Duration.ofMillis(5);

  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final Follower follower;
  private final Clock clock;
  private final AtomicInteger requests = new AtomicInteger();
  private int heartbeats;

  /// Incremented whenever replication continues from an earlier entry. Rejections of requests from
  /// previous generations are ignored.
  private int generation;

  /// Whether the follower accepted a request of this generation, so that further requests may be
  /// sent before it answers.
  private boolean pipelining;

  /// The greatest commit index that was sent in this generation.
  private long sentCommitIndex = RaftLog.INVALID_LOG_INDEX;

  private long retryAtNanos;
  private boolean hasReaders = true;

  /// Whether a commit waits for its announcement, and since when.
  private boolean isDelaying;

  private long delayedNanos;

  /// When the caller of [#send] calls it again at the latest.
  private long nextSendNanos;

  private volatile boolean responsive;

  /// The follower as the leader sees it, and the connection to it.
  interface Follower {
    /// Milliseconds until the next heartbeat is due; 0 or less if it is.
    long heartbeatDueMillis();

    /// Whether the log has entries that were not sent to the follower yet.
    boolean hasUnsentEntries();

    /// Whether the unsent entries, if any, are so recent that they need not be read from the disk.
    boolean isNearlyCurrent();

    /// The last committed entry of the leader.
    long leaderCommitIndex();

    /// The last entry that the follower knows to be committed.
    long commitIndex();

    /// Creates the next request; null if there is nothing to send.
    ///
    /// @param heartbeat whether to leave out entries
    @Nullable AppendEntriesRequestProto newRequest(boolean heartbeat) throws IOException;

    /// Sends a request and advances past its entries. [LogReplicator#completed] must be called
    /// exactly once for it.
    void send(AppendEntriesRequestProto request, int generation);

    /// Continues with this entry, or with the first one after it that the follower is not known to
    /// have.
    void resendFrom(long index);

    /// Continues where the logs of the follower and the leader agree.
    ///
    /// @param expected the entry that the follower expects next, even if it has acknowledged it
    void resolveConflict(long expected);

    /// Called when the follower reports a later term than the leader's.
    void laterTerm(long term);

    /// Whether the follower needs entries that the log no longer has.
    boolean needsSnapshot();

    /// Sends the snapshot and blocks until it is installed.
    ///
    /// @return false if the follower did not answer
    boolean installSnapshot() throws IOException;
  }

  /// A completed request.
  ///
  /// @param generation of the replicator when the request was sent
  /// @param reply null if the request was lost
  /// @param failure why the request was lost; null if it was answered
  record SentRequest(
      AppendEntriesRequestProto request,
      int generation,
      @Nullable AppendEntriesReplyProto reply,
      @Nullable Throwable failure) {
    boolean heartbeat() {
      return request.getEntriesCount() == 0;
    }

    long first() {
      return heartbeat() ? RaftLog.INVALID_LOG_INDEX : request.getEntries(0).getIndex();
    }
  }

  LogReplicator(Follower follower, Clock clock) {
    this.follower = follower;
    this.clock = clock;
    this.retryAtNanos = clock.nanos();
    this.delayedNanos = retryAtNanos - ANNOUNCE_DELAY.toNanos();
  }

  /// Number of unanswered requests with entries.
  int unanswered() {
    return requests.get();
  }

  /// Whether the last request was answered.
  boolean isResponsive() {
    return responsive;
  }

  /// Sends everything that is due now.
  void send() throws IOException {
    if (isPausing()) {
      return;
    }
    if (requests.get() > 0 || !follower.needsSnapshot()) {
      sendFromLog();
    } else if (responsive) {
      installSnapshot();
    } else {
      isDelaying = false;
      sendHeartbeatIfDue();
    }
    nextSendNanos = clock.nanos() + untilNext().toNanos();
  }

  /// As [#send], for a thread that must not block.
  ///
  /// @return false if [#send] must be called now: the follower does not keep up, or [#untilNext]
  ///   has become shorter
  boolean trySend() throws IOException {
    if (!pipelining || isPausing() || !follower.isNearlyCurrent()) {
      return false;
    }
    sendFromLog();
    return !isDelaying || nextSendNanos - announceNanos() <= 0;
  }

  private boolean isPausing() {
    return clock.nanos() - retryAtNanos < 0;
  }

  private void sendFromLog() throws IOException {
    sendHeartbeatIfDue();
    sendEntries();
    sendCommitIndex();
  }

  /// Time until the next call of [#send], unless entries or replies arrive earlier.
  Duration untilNext() {
    Duration retry = Duration.ofNanos(retryAtNanos - clock.nanos());
    if (retry.isPositive()) {
      return retry;
    }
    Duration wait =
        Duration.ofMillis(Math.clamp(follower.heartbeatDueMillis(), 1, MAX_WAIT.toMillis()));
    // Also if an entry has carried the commit: the next delay then need not wake the caller.
    Duration announcement = Duration.ofNanos(announceNanos() - clock.nanos());
    return (isDelaying || announcement.isPositive()) && announcement.compareTo(wait) < 0
        ? announcement
        : wait;
  }

  private long announceNanos() {
    return delayedNanos + ANNOUNCE_DELAY.toNanos();
  }

  private void sendHeartbeatIfDue() throws IOException {
    if (follower.heartbeatDueMillis() <= 0) {
      sendHeartbeat();
    }
  }

  private void sendHeartbeat() throws IOException {
    if (heartbeats < MAX_HEARTBEATS) {
      send(follower.newRequest(true));
    }
  }

  private void sendEntries() throws IOException {
    boolean sent = true;
    while (sent
        && requests.get() < (pipelining ? MAX_REQUESTS : 1)
        && follower.hasUnsentEntries()) {
      sent = send(follower.newRequest(false));
    }
  }

  /// Notifies a follower that has all entries of a new commit index, without waiting for the next
  /// heartbeat.
  private void sendCommitIndex() throws IOException {
    long committed = follower.leaderCommitIndex();
    if (requests.get() > 0
        || committed <= sentCommitIndex
        || committed <= follower.commitIndex()
        || follower.hasUnsentEntries()) {
      isDelaying = false;
    } else if (hasReaders || (isDelaying && announceNanos() - clock.nanos() <= 0)) {
      isDelaying = false;
      sendHeartbeat();
    } else if (!isDelaying) {
      isDelaying = true;
      delayedNanos = clock.nanos();
    }
  }

  /// Returns whether a request with entries was sent.
  private boolean send(@Nullable AppendEntriesRequestProto request) {
    if (request == null) {
      return false;
    }
    boolean entries = request.getEntriesCount() > 0;
    if (entries) {
      requests.incrementAndGet();
    } else {
      heartbeats++;
    }
    sentCommitIndex = Math.max(sentCommitIndex, request.getLeaderCommit());
    follower.send(request, generation);
    return entries;
  }

  /// Called when a request was answered or lost.
  void completed(SentRequest sent) {
    if (sent.heartbeat()) {
      heartbeats--;
    } else {
      requests.decrementAndGet();
    }
    AppendEntriesReplyProto reply = sent.reply();
    responsive = reply != null;
    if (reply == null) {
      lost(sent);
      return;
    }
    hasReaders = Readers.exist(reply);
    switch (reply.getResult()) {
      case SUCCESS -> pipelining = true;
      case NOT_LEADER -> follower.laterTerm(reply.getTerm());
      case INCONSISTENCY -> {
        if (sent.generation() == generation) {
          startGeneration();
          follower.resolveConflict(reply.getNextIndex());
        }
      }
      case UNRECOGNIZED ->
          LOG.atWarn()
              .addKeyValue("follower", follower)
              .log("ignored an unknown AppendEntries result");
    }
  }

  private void lost(SentRequest sent) {
    LOG.atDebug()
        .addKeyValue("follower", follower)
        .setCause(sent.failure())
        .log("AppendEntries request lost");
    startGeneration();
    retryAfterPause();
    if (!sent.heartbeat()) {
      follower.resendFrom(sent.first());
    }
  }

  private void installSnapshot() throws IOException {
    if (follower.installSnapshot()) {
      startGeneration();
    } else {
      responsive = false;
      retryAfterPause();
    }
  }

  private void startGeneration() {
    generation++;
    isDelaying = false;
    pipelining = false;
    sentCommitIndex = RaftLog.INVALID_LOG_INDEX;
  }

  private void retryAfterPause() {
    retryAtNanos = clock.nanos() + RETRY_PAUSE.toNanos();
  }
}
