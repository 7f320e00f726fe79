package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.Timestamp;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.peer.PeerHealth;
import org.consulkv.consensus.replica.LogRetention;
import org.consulkv.ports.SystemClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [LogReplicator] for one follower of the Ratis leader.
///
/// Threading: the thread that holds `permit` runs the replicator. While the follower keeps up, that
/// is the thread which has appended an entry or received a reply. The appender's own thread does
/// whatever may block, and sends the heartbeats of an idle log.
final class RatisLogAppender extends LogAppenderBase implements LogRetention.Follower {
  private static final Logger LOG = LoggerFactory.getLogger(RatisLogAppender.class);

  /// Ratis keeps at least the latest entries in memory.
  private static final int CACHED_ENTRIES = 4;

  private final RaftTransport transport;
  private final LogReplicator replicator =
      new LogReplicator(new RatisFollower(), new SystemClock());
  private final ConcurrentLinkedQueue<LogReplicator.SentRequest> completed =
      new ConcurrentLinkedQueue<>();
  private final AtomicBoolean signaled = new AtomicBoolean();

  /// Free only while the appender's thread waits. So nothing is sent after that thread has ended,
  /// for which a leader waits when it steps down.
  private final Semaphore permit = new Semaphore(0);

  /// Whether something has happened since the holder of the permit began to send.
  private volatile boolean due;

  /// An exception on another thread. The appender's thread throws it, so that Ratis replaces it.
  private @Nullable Exception sendFailure;

  private volatile @Nullable Thread thread;
  private boolean acceptsEntries = true;

  RatisLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
    super(division, leader, follower);
    this.transport = (RaftTransport) getServerRpc();
  }

  @Override
  public long getCallId() {
    return CallId.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return CallId.getComparator();
  }

  @Override
  public boolean hasPendingDataRequests() {
    return replicator.unanswered() > 0;
  }

  @Override
  public void notifyLogAppender() {
    due = true;
    // A thread that gets no permit leaves the work to the holder, which checks again afterwards.
    while (due && permit.tryAcquire()) {
      boolean sent;
      try {
        sent = trySend();
      } finally {
        permit.release();
      }
      if (!sent) {
        signaled.set(true);
        LockSupport.unpark(thread);
        return;
      }
    }
  }

  private boolean trySend() {
    try {
      readNews();
      return sendFailure == null && isRunning() && replicator.trySend();
    } catch (IOException | RuntimeException e) {
      sendFailure = e;
      return false;
    }
  }

  @Override
  public boolean isResponsive() {
    return replicator.isResponsive();
  }

  @Override
  public long matchIndex() {
    return getFollower().getMatchIndex();
  }

  @Override
  public void run() throws InterruptedException, IOException {
    LogRetention retention = ((RatisStateMachine<?>) getServer().getStateMachine()).retention();
    retention.add(this);
    try {
      replicate();
    } finally {
      retention.remove(this);
    }
  }

  private void replicate() throws InterruptedException, IOException {
    thread = Thread.currentThread();
    if (isFollowerRemoved()) {
      getLeaderState().restart(this); // ends this appender without starting another
    }
    while (isRunning()) {
      if (sendFailure != null) {
        throw new IOException("cannot send entries to " + getFollowerId(), sendFailure);
      }
      readNews();
      replicator.send();
      getLeaderState().checkHealth(getFollower());
      await();
    }
  }

  private void readNews() {
    due = false;
    for (LogReplicator.SentRequest sent = completed.poll(); sent != null; sent = completed.poll()) {
      replicator.completed(sent);
    }
    readReport();
  }

  private void readReport() {
    String id = getFollowerId().toString();
    PeerHealth report = transport.reports().of(id);
    acceptsEntries = report == null || report.acceptsEntries();
    if (report == null) {
      transport.reports().watch(id); // it may not be a member yet
    } else if (report.staleTerm() > getServer().getInfo().getCurrentTerm()) {
      adoptTerm(report.staleTerm()); // one election instead of one for each term in between
    }
  }

  /// Runs on another thread because Ratis takes the lock of the server for this. A leader that
  /// steps down holds this lock while it waits for the thread of this appender to end.
  private void adoptTerm(long term) {
    var _ = Thread.ofVirtual().name("raft-later-term").start(() -> onFollowerTerm(term));
  }

  /// Whether the follower is no longer a member. A new leader that completes a change of the
  /// configuration from its log starts appenders for the old members as well; a removed server
  /// could never be added again while its old appender runs.
  private boolean isFollowerRemoved() {
    return !getLeaderState().isFollowerBootstrapping(getFollower())
        && getServer()
                .getRaftConf()
                .getPeer(getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
            == null;
  }

  private void await() throws InterruptedException {
    long waitNanos = replicator.untilNext().toNanos();
    permit.release();
    if (!due && !signaled.getAndSet(false)) {
      LockSupport.parkNanos(this, waitNanos);
    }
    permit.acquireUninterruptibly();
    signaled.set(false);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /// Called on a network thread: entries may be committed now, which must not wait for the thread
  /// of this appender.
  private void answered(AppendEntriesReplyProto reply, Timestamp sent) {
    FollowerInfo follower = getFollower();
    follower.updateLastRpcResponseTime();
    follower.updateLastRespondedAppendEntriesSendTime(sent);
    if (reply.getResult() == AppendResult.SUCCESS) {
      // Not through the leader's state, which would update watch requests that nobody makes.
      boolean _ = follower.updateCommitIndex(reply.getFollowerCommit());
      if (follower.updateMatchIndex(reply.getMatchIndex())) {
        follower.updateNextIndex(reply.getMatchIndex() + 1);
        getLeaderState().onFollowerSuccessAppendEntries(follower);
      } else if (follower.updateMatchIndex(
          Math.min(reply.getFollowerCommit(), getRaftLog().getLastCommittedIndex()))) {
        // A server rejects entries that it has committed. After a repair, or if its reply was lost,
        // only its commit index shows that it has caught up.
        getLeaderState().onFollowerSuccessAppendEntries(follower);
      }
    }
    getLeaderState().onAppendEntriesReply(this, reply);
  }

  /// Sends one part of a snapshot, and waits for the reply.
  interface PartSender {
    InstallSnapshotReplyProto send(InstallSnapshotRequestProto part) throws IOException;
  }

  /// Sends the parts of a snapshot until the follower rejects one. Blocks.
  ///
  /// @return the last reply; null if there was nothing to send
  /// @throws InterruptedIOException if this appender is stopped
  static @Nullable InstallSnapshotReplyProto sendSnapshot(
      Iterable<InstallSnapshotRequestProto> snapshot, BooleanSupplier leads, PartSender sender)
      throws IOException {
    Iterator<InstallSnapshotRequestProto> parts = snapshot.iterator();
    @Nullable InstallSnapshotReplyProto reply = null;
    while (parts.hasNext() && (reply == null || reply.getServerReply().getSuccess())) {
      InstallSnapshotRequestProto part = onOtherThread(parts::next);
      // Ratis puts the server's current term into a part, which may be that of the next leader.
      if (!leads.getAsBoolean()) {
        throw new InterruptedIOException("this server is no longer the leader");
      }
      reply = sender.send(part);
    }
    return reply;
  }

  private InstallSnapshotReplyProto sendPart(InstallSnapshotRequestProto part) throws IOException {
    getFollower().updateLastRpcSendTime(false);
    InstallSnapshotReplyProto reply = transport.installSnapshot(part);
    getFollower().updateLastRpcResponseTime();
    return reply;
  }

  /// Ratis creates the parts while it holds the lock of the server. A leader that steps down holds
  /// this lock while it waits for the thread of this appender to end, so another thread has to wait
  /// for it.
  private static <T> T onOtherThread(Supplier<T> task) throws IOException {
    ThreadPool thread = ThreadPool.of("raft-snapshot-read", 1);
    try {
      return CompletableFuture.supplyAsync(task, thread).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException().initCause(e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } finally {
      thread.shutdown();
    }
  }

  /// The follower's state in Ratis.
  private final class RatisFollower implements LogReplicator.Follower {
    private @Nullable SnapshotInfo snapshot;

    @Override
    public long heartbeatDueMillis() {
      return getHeartbeatWaitTimeMs();
    }

    @Override
    public boolean hasUnsentEntries() {
      return acceptsEntries && hasAppendEntries();
    }

    @Override
    public boolean isNearlyCurrent() {
      long next = getFollower().getNextIndex();
      return next >= getRaftLog().getNextIndex() - CACHED_ENTRIES
          && next > getRaftLog().getStartIndex();
    }

    @Override
    public long leaderCommitIndex() {
      // A follower that stores nothing needs no heartbeat for each commit.
      return acceptsEntries ? getRaftLog().getLastCommittedIndex() : commitIndex();
    }

    @Override
    public long commitIndex() {
      return getFollower().getCommitIndex();
    }

    @Override
    public @Nullable AppendEntriesRequestProto newRequest(boolean heartbeat) throws IOException {
      try {
        AppendEntriesRequestProto request =
            newAppendEntriesRequest(CallId.getAndIncrement(), heartbeat);
        // Ratis adds the commit index and the address of each server, only to report them.
        return request == null ? null : request.toBuilder().clearCommitInfos().build();
      } catch (RaftLogIOException e) {
        readFailed();
        throw e;
      }
    }

    private void readFailed() {
      ((RatisStateMachine<?>) getServer().getStateMachine()).readFailed();
    }

    @Override
    public void send(AppendEntriesRequestProto request, int generation) {
      resetHeartbeatTrigger();
      int count = request.getEntriesCount();
      if (count > 0) {
        getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
      }
      getFollower().updateLastRpcSendTime(count == 0);
      Timestamp sent = Timestamp.currentTime();
      var _ =
          transport
              .append(request)
              .whenComplete((reply, failure) -> {
                if (reply != null) {
                  answered(reply, sent);
                }
                completed.add(new LogReplicator.SentRequest(request, generation, reply, failure));
                notifyLogAppender();
              });
    }

    @Override
    public void resendFrom(long index) {
      long from = Math.max(index, getFollower().getMatchIndex() + 1);
      getFollower().computeNextIndex(next -> Math.min(next, from));
    }

    /// Ratis would not go back before the entries that the follower has acknowledged, so one that
    /// has lost them would never get them again while the log is idle.
    @Override
    public void resolveConflict(long expected) {
      getFollower().setNextIndex(expected);
    }

    @Override
    public void laterTerm(long term) {
      adoptTerm(term);
    }

    @Override
    public boolean needsSnapshot() {
      snapshot = acceptsEntries ? shouldInstallSnapshot() : null;
      return snapshot != null;
    }

    @Override
    public boolean installSnapshot() throws InterruptedIOException {
      SnapshotInfo sent = snapshot;
      if (sent == null) {
        return true;
      }
      LOG.atInfo()
          .addKeyValue("follower", getFollowerId())
          .addKeyValue("snapshot", sent.getTermIndex())
          .log("sending snapshot");
      try {
        InstallSnapshotReplyProto reply =
            sendSnapshot(
                newInstallSnapshotRequests(UUID.randomUUID().toString(), sent),
                RatisLogAppender.this::isRunning,
                RatisLogAppender.this::sendPart);
        if (reply != null) {
          installed(sent, reply);
        }
        return true;
      } catch (InterruptedIOException stopped) {
        throw stopped;
      } catch (IOException | RuntimeException e) {
        LOG.atWarn()
            .addKeyValue("follower", getFollowerId())
            .addKeyValue("snapshot", sent.getTermIndex())
            .setCause(e)
            .log("failed to send snapshot, will retry");
        readFailed(); // the follower may have found the file damaged
        return false;
      }
    }

    private void installed(SnapshotInfo sent, InstallSnapshotReplyProto reply) {
      FollowerInfo follower = getFollower();
      switch (reply.getResult()) {
        case NOT_LEADER -> laterTerm(reply.getTerm());
        case SUCCESS, SNAPSHOT_INSTALLED, ALREADY_INSTALLED -> {
          follower.setSnapshotIndex(sent.getTermIndex().getIndex());
          follower.setAttemptedToInstallSnapshot();
        }
        case SNAPSHOT_UNAVAILABLE, SNAPSHOT_EXPIRED -> follower.setAttemptedToInstallSnapshot();
        default ->
            LOG.atInfo()
                .addKeyValue("follower", getFollowerId())
                .addKeyValue("result", reply.getResult())
                .log("follower rejected the snapshot");
      }
    }

    @Override
    public String toString() {
      return getFollowerId().toString();
    }
  }
}
