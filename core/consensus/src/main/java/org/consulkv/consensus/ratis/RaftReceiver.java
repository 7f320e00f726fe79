package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.SnapshotReceiver;

/// Passes the requests of other servers to Ratis, and avoids its defects in processing them
/// (core/consensus/ratis-defects.md).
///
/// Raft assumes that a server processes one request at a time. Ratis accepts entries before they
/// are in its log, and meanwhile would vote for a candidate that lacks them. So elections and
/// snapshots wait here until the accepted entries are written.
///
/// Threading: confined to one thread, except for [#close].
final class RaftReceiver {
  private static final String STILL_WRITING = "earlier entries are still being written";

  private final RaftServer server;
  private final int entryCapacity;

  /// Changes of the log that Ratis has not completed yet. Guarded by this.
  private int writes;

  /// No entry of these changes has a greater index. Guarded by this.
  private long writingUpTo = RaftLog.INVALID_LOG_INDEX;

  /// Guarded by this.
  private boolean closed;

  RaftReceiver(RaftServer server) {
    this.server = server;
    this.entryCapacity = RatisSettings.entryCapacity(server.getProperties());
  }

  /// Processes entries or a heartbeat.
  ///
  /// @throws IOException if it overlaps entries that are being written, or has one beyond the
  ///   [EntryCapacity]; the leader sends it again
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    if (request.getEntriesCount() == 0) {
      return pass(request);
    }
    // Ratis would treat it as a duplicate, and acknowledge all its entries without storing them.
    if (isWriting(request.getEntries(0).getIndex())) {
      throw new IOException(STILL_WRITING);
    }
    RaftServer.Division division = server.getDivision(GroupLayout.GROUP);
    // Likewise after a failed write, whose entries stay in the cache.
    requireNoFailedWrite(division);
    requireCapacity(division, request);
    TermIndex last = TermIndex.valueOf(request.getEntriesList().getLast());
    // Ratis would drop the configurations after repeated entries, although it keeps their entries.
    if (last.getIndex() < division.getRaftConf().getLogEntryIndex()
        && division.getRaftLog().contains(last)) {
      return skip(request, last.getIndex() + 1);
    }
    // When it truncates, Ratis drops the configurations of the request too. It takes them from a
    // repetition, which it accepts if nothing was committed.
    if (conflicts(division.getRaftLog(), request)) {
      var _ = write(request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build());
      awaitWrites();
      requireNoFailedWrite(division);
    }
    return write(request);
  }

  private static void requireNoFailedWrite(RaftServer.Division division) throws IOException {
    if (((RatisStateMachine<?>) division.getStateMachine()).hasFailedWrite()) {
      throw new IOException("an earlier entry could not be written");
    }
  }

  /// Ratis would fail the write as if the disk were broken. It rejects a former leader by itself.
  private void requireCapacity(RaftServer.Division division, AppendEntriesRequestProto request)
      throws IOException {
    int longest = 0;
    for (int i = 0; i < request.getEntriesCount(); i++) {
      longest = Math.max(longest, request.getEntries(i).getSerializedSize());
    }
    if (!EntryCapacity.fits(longest, entryCapacity)
        && request.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
      ((RatisStateMachine<?>) division.getStateMachine()).entryTooLong(longest);
      throw new IOException("this server is enlarging its log buffer for a long entry");
    }
  }

  RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    if (!request.getPreVote()) {
      awaitWrites();
    }
    return server.requestVote(request);
  }

  StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request)
      throws IOException {
    awaitWrites();
    return server.startLeaderElection(request);
  }

  /// Writes the first entry of an empty log, with this server as the only member, and starts the
  /// election. Ratis takes initial members only when it starts, and closing it takes up to a second
  /// while it has written nothing.
  ///
  /// @throws IOException if this server has had contact with a leader or a candidate
  void bootstrap(RaftPeer self) throws IOException {
    if (server.getDivision(GroupLayout.GROUP).getInfo().getCurrentTerm() > 0) {
      throw new IOException("cannot bootstrap a cluster: the log is in use");
    }
    TermIndex first = TermIndex.valueOf(1, 0);

    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header(self.getId()))
            .setLeaderTerm(first.getTerm())
            .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
    request
        .addEntriesBuilder()
        .setTerm(first.getTerm())
        .setIndex(first.getIndex())
        .getConfigurationEntryBuilder()
        .addPeers(self.getRaftPeerProto());
    CompletableFuture<AppendEntriesReplyProto> written = write(request.build());
    awaitWrites();
    var _ = written.join();
    var _ = server.startLeaderElection(electionRequest(self.getId(), first));
  }

  /// Returns the request with which a leader whose log ends with `last` hands over to this server.
  StartLeaderElectionRequestProto electionRequest(RaftPeerId leader, TermIndex last) {
    return StartLeaderElectionRequestProto.newBuilder()
        .setServerRequest(header(leader))
        .setLeaderLastEntry(last.toProto())
        .build();
  }

  private RaftRpcRequestProto.Builder header(RaftPeerId sender) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(sender.toByteString())
        .setReplyId(server.getId().toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GroupLayout.GROUP));
  }

  /// Processes a part of a snapshot.
  ///
  /// Each part contains the leader's latest configuration. Ratis would take it even from a part
  /// that it rejects, and drop it again when entries arrive that precede it. So Ratis receives it
  /// only when the snapshot is installed, and with an index that the snapshot covers.
  ///
  /// That configuration may be uncommitted, and is then stored as if it were committed. This is as
  /// safe as having its entry in the log, because Raft uses a configuration before it is committed.
  /// If the entry is lost, the next leader's first entry, always a configuration, replaces it.
  InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    awaitWrites();
    RaftServer.Division division = server.getDivision(GroupLayout.GROUP);
    if (request.getSnapshotChunk().getDone()) {
      reconcileLog(division.getRaftLog(), request);
    }
    long index = request.getSnapshotChunk().getTermIndex().getIndex();
    boolean installs =
        request.getSnapshotChunk().getDone()
            && request.getLeaderTerm() >= division.getInfo().getCurrentTerm()
            && index > division.getRaftLog().getLastCommittedIndex();
    InstallSnapshotRequestProto.Builder part = request.toBuilder();
    if (!installs) {
      part.clearLastRaftConfigurationLogEntryProto();
    } else if (request.getLastRaftConfigurationLogEntryProto().getIndex() > index) {
      part.getLastRaftConfigurationLogEntryProtoBuilder().setIndex(index);
    }
    return SnapshotReceiver.install(server, part.build());
  }

  /// Ratis installs a snapshot correctly only if the log ends before it. A longer log that matches
  /// the snapshot is committed instead, and one that conflicts with it is truncated (Raft, section
  /// 7).
  private void reconcileLog(RaftLog log, InstallSnapshotRequestProto request) throws IOException {
    TermIndex at = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    if (at.getIndex() <= log.getLastCommittedIndex() || log.getTermIndex(at.getIndex()) == null) {
      return;
    }
    AppendEntriesRequestProto heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(request.getServerRequest())
            .setLeaderTerm(request.getLeaderTerm())
            .setPreviousLog(at.toProto())
            .setLeaderCommit(at.getIndex())
            .setInitializing(true) // a new server does not start its election timer
            .build();
    AppendResult result = server.appendEntries(heartbeat).getResult();
    if (result == AppendResult.INCONSISTENCY && !log.contains(at)) {
      CompletableFuture<Long> truncated = track(log.truncate(at.getIndex()), at.getIndex());
      awaitWrites();
      var _ = truncated.join();
    } else if (result != AppendResult.NOT_LEADER && log.getLastCommittedIndex() < at.getIndex()) {
      throw new IOException(STILL_WRITING);
    }
  }

  /// Ends the wait for writes, which a closed server never completes.
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  /// Without a previous entry, Ratis would commit one entry more than the request confirms.
  private CompletableFuture<AppendEntriesReplyProto> pass(AppendEntriesRequestProto request)
      throws IOException {
    if (request.hasPreviousLog()) {
      return server.appendEntriesAsync(request);
    }
    long commit = Math.min(request.getLeaderCommit(), request.getEntriesCount() - 1L);
    return server.appendEntriesAsync(request.toBuilder().setLeaderCommit(commit).build());
  }

  private CompletableFuture<AppendEntriesReplyProto> write(AppendEntriesRequestProto request)
      throws IOException {
    return track(pass(request), request.getEntriesList().getLast().getIndex());
  }

  private <T> CompletableFuture<T> track(CompletableFuture<T> write, long lastIndex) {
    if (write.isDone()) {
      return write;
    }
    writeStarted(lastIndex);
    return write.whenComplete((_, _) -> writeEnded());
  }

  private synchronized void writeStarted(long lastIndex) {
    writes++;
    writingUpTo = Math.max(writingUpTo, lastIndex);
  }

  private synchronized void writeEnded() {
    writes--;
    if (writes == 0) {
      writingUpTo = RaftLog.INVALID_LOG_INDEX;
      notifyAll();
    }
  }

  private synchronized boolean isWriting(long index) {
    return index <= writingUpTo;
  }

  private synchronized void awaitWrites() throws IOException {
    while (writes > 0) {
      if (closed) {
        throw new IOException("the log is closed");
      }
      try {
        wait();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw (IOException) new InterruptedIOException().initCause(e);
      }
    }
  }

  private static boolean conflicts(RaftLog log, AppendEntriesRequestProto request) {
    long first = request.getEntries(0).getIndex();
    long overlap = Math.min(log.getNextIndex() - first, request.getEntriesCount());
    if (overlap <= 0) {
      return false;
    }
    TermIndex stored = log.getTermIndex(first + overlap - 1);
    return stored != null && stored.getTerm() != request.getEntries((int) overlap - 1).getTerm();
  }

  /// Lets Ratis check the request as a heartbeat, and asks the leader to continue after its
  /// entries. The reply does not acknowledge them, because they may not be on disk yet.
  private CompletableFuture<AppendEntriesReplyProto> skip(
      AppendEntriesRequestProto request, long nextIndex) throws IOException {
    return pass(request.toBuilder().clearEntries().build())
        .thenApply(reply ->
            reply.getResult() == AppendResult.SUCCESS
                ? reply.toBuilder()
                    .setResult(AppendResult.INCONSISTENCY)
                    .setNextIndex(nextIndex)
                    .build()
                : reply);
  }
}
