package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.consulkv.consensus.batch.Batch;
import org.consulkv.consensus.batch.EntryCodec;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.election.EarlyElection;
import org.consulkv.consensus.peer.PeerHealth;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.consensus.replica.LogRetention;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.RaftMetadataBackup;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.jspecify.annotations.Nullable;

/// A Ratis server with its one Raft group, from start to close.
///
/// Threading: thread-safe.
public final class RatisNode<R> implements EarlyElection.Voter {
  private static final Duration APPLY_CHECK_INTERVAL = Duration.ofMillis(5);

  private final RatisLogConfig config;
  private final RaftServer server;
  private final RatisStateMachine<R> machine;
  private final InFlightBatches<R> inFlight;
  private final LastContact lastContact;
  private final RaftMetadataBackup metadata;
  private final RaftServer.Division division;
  private final RaftClientAsynchronousProtocol requests;

  /// Outcome of the writes that failed with the log; completed when it is known whether they were
  /// applied.
  private final CompletableFuture<LogException> outcomeOfFailedWrites = new CompletableFuture<>();

  private volatile boolean failed;
  private volatile VoterState voterState = new VoterState(null, false, true);

  /// Role of this server in a configuration, computed once per configuration.
  ///
  /// @param soleVoter whether it is the only voter
  /// @param remains whether it is a voter that is not being removed
  private record VoterState(
      @Nullable RaftConfiguration configuration, boolean soleVoter, boolean remains) {}

  private RatisNode(
      RatisLogConfig config,
      RaftServer server,
      RatisStateMachine<R> machine,
      LastContact lastContact)
      throws IOException {
    this.config = config;
    this.server = server;
    this.machine = machine;
    this.inFlight = machine.inFlight();
    this.lastContact = lastContact;
    this.metadata = machine.metadata();
    this.division = server.getDivision(GroupLayout.GROUP);
    this.requests = (RaftClientAsynchronousProtocol) division;
    machine.logOpened(division.getRaftLog());
  }

  /// Starts a server as a follower.
  ///
  /// @param soleVoter makes the server elect itself without waiting for others
  /// @param entryBytes see [EntryCapacity]
  /// @throws IOException if the directory cannot be used
  public static <R> RatisNode<R> start(
      RatisLogConfig config,
      boolean soleVoter,
      int entryBytes,
      RatisStateMachine<R> machine,
      RaftRpc rpc)
      throws IOException {
    RaftGroup group =
        RaftGroup.valueOf(
            GroupLayout.GROUP, config.initialMembers().stream().map(RatisPeers::toRatis).toList());
    RaftProperties properties = RatisSettings.of(config, soleVoter, entryBytes);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(config.id()))
            .setGroup(group)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachineRegistry(_ -> {
              RatisSettings.setForGroupServer(properties);
              return machine;
            })
            .setThreadGroup(rpc.threads())
            .setProperties(properties)
            .setParameters(RaftRpcType.parameters(rpc))
            .build();
    try {
      server.start();
      return new RatisNode<>(config, server, machine, rpc.lastContact());
    } catch (IOException | RuntimeException e) {
      machine.prepareClose();
      server.close();
      Throwable cause = AsyncErrors.cause(e);
      throw new IOException("cannot start the log in " + config.directory(), cause);
    }
  }

  /// Makes this server the only member of its empty log, and starts the election. Blocks.
  public void bootstrap(Peer self) throws IOException {
    transport().bootstrap(RatisPeers.toRatis(self));
  }

  /// Appends a batch, which is completed or failed in any case.
  ///
  /// A leader that is being removed appends nothing more: Ratis closes it while holding a lock and
  /// waits for the apply thread, which would wait for this lock in here.
  public void submit(Batch<R> batch) {
    if (!voterState().remains()) {
      batch.fail(
          new LogException(Reason.NO_LEADER, config.id() + " is being removed from the cluster"));
      return;
    }
    ByteString entry = UnsafeByteOperations.unsafeWrap(EntryCodec.encode(batch.commands()));
    long callId = inFlight.add(batch);
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(inFlight.clientId())
            .setServerId(division.getId())
            .setGroupId(GroupLayout.GROUP)
            .setCallId(callId)
            .setMessage(Message.valueOf(entry))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    CompletableFuture<RaftClientReply> replied;
    try {
      replied = requests.submitClientRequestAsync(request);
    } catch (IOException | RuntimeException e) {
      fail(callId, batch, e);
      return;
    }
    CompletableFuture<RaftClientReply> seen =
        replied.whenComplete((reply, thrown) -> {
          Throwable failure = thrown == null ? reply.getException() : thrown;
          if (failure == null) {
            inFlight.remove(callId);
          } else {
            fail(callId, batch, failure);
          }
        });
    assert seen != null;
  }

  @Override
  public boolean leads() {
    return division.getInfo().isLeaderReady();
  }

  /// Whether this server is the only voter, so that no other server can have committed anything.
  public boolean isSoleVoter() {
    return voterState().soleVoter();
  }

  @SuppressWarnings("ReferenceEquality") // a new configuration is a new object
  private VoterState voterState() {
    RaftConfiguration current = division.getRaftConf();
    VoterState known = voterState;
    if (known.configuration() != current) {
      RaftPeerId self = division.getId();
      known =
          new VoterState(
              current, RatisPeers.soleVoter(current, self), RatisPeers.isVoter(current, self));
      voterState = known;
    }
    return known;
  }

  @Override
  public String id() {
    return config.id();
  }

  @Override
  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  @Override
  public long commitIndex() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public Optional<String> leader() {
    return RatisPeers.leader(division);
  }

  public Duration lastContact() {
    return division.getInfo().isLeader() ? Duration.ZERO : lastContact.elapsed();
  }

  @Override
  public List<Set<String>> voters() {
    return RatisPeers.voters(division.getRaftConf());
  }

  @Override
  public TermIndex lastEntry() {
    TermIndex last = RatisPeers.lastEntry(division.getRaftLog());
    return last == null ? machine.getLastAppliedTermIndex() : last;
  }

  @Override
  public CompletableFuture<Boolean> stand(String leader, TermIndex last) {
    return transport().stand(RaftPeerId.valueOf(leader), last);
  }

  /// Changes the configuration if it still equals `before`.
  CompletableFuture<RaftClientReply> configure(List<Peer> before, List<Peer> after)
      throws IOException {
    var change =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(RatisPeers.toRatis(before, true))
            .setListenersInCurrentConf(RatisPeers.toRatis(before, false))
            .setServersInNewConf(RatisPeers.toRatis(after, true))
            .setListenersInNewConf(RatisPeers.toRatis(after, false))
            .build();
    return server.setConfigurationAsync(
        new SetConfigurationRequest(
            inFlight.clientId(),
            division.getId(),
            GroupLayout.GROUP,
            inFlight.nextCallId(),
            change));
  }

  /// Followers that answered within the last election timeout: degraded ones last, and otherwise
  /// the most recent first.
  List<String> reachableFollowers() {
    long limitMillis = RatisLogConfig.electionMillis(config.raftMultiplier());
    return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
        .filter(follower -> follower.getLastRpcElapsedTimeMs() <= limitMillis)
        .sorted(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
        .map(follower -> follower.getId().getId().toStringUtf8())
        .sorted(Comparator.comparing(this::isDegraded))
        .toList();
  }

  boolean isDegraded(String other) {
    PeerHealth report = transport().reports().of(other);
    return report != null && !report.condition().isHealthy();
  }

  /// Makes another server the leader; fails if it does not lead within `timeout`.
  ///
  /// If Ratis throws instead of replying, as while it replaces the target's appender, it keeps
  /// refusing all writes until the next election (core/consensus/ratis-defects.md). So this server
  /// then steps down.
  ///
  /// @param to null to step down, which needs no disk
  CompletableFuture<RaftClientReply> transferLeadership(@Nullable String to, Duration timeout)
      throws IOException {
    return requestTransfer(to, timeout)
        .exceptionallyCompose(failure -> {
          try {
            return requestTransfer(null, timeout)
                .thenCompose(_ -> CompletableFuture.failedFuture(failure));
          } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
          }
        });
  }

  private CompletableFuture<RaftClientReply> requestTransfer(@Nullable String to, Duration timeout)
      throws IOException {
    return server.transferLeadershipAsync(
        new TransferLeadershipRequest(
            inFlight.clientId(),
            division.getId(),
            GroupLayout.GROUP,
            inFlight.nextCallId(),
            to == null ? null : RaftPeerId.valueOf(to),
            timeout.toMillis()));
  }

  public LogStatus status(long snapshotTerm, long snapshotIndex) {
    return RatisPeers.status(division, snapshotTerm, snapshotIndex, lastContact());
  }

  /// Drops the entries that [LogRetention] does not keep, unless the members are changing.
  /// Completes with the index of the first remaining entry.
  public CompletableFuture<Long> purge(LogRetention.Compaction compaction) {
    RaftLog log = division.getRaftLog();
    // Ratis would wait for ever for a dropped entry: it would neither apply nor close.
    long last =
        Math.min(
            machine.retention().lastToDrop(compaction, log.getNextIndex() - 1),
            machine.fetchedIndex());
    LogEntryProto members = members();
    boolean changing = members.getIndex() > log.getLastCommittedIndex();
    if (last < log.getStartIndex() || changing) {
      return CompletableFuture.completedFuture(log.getStartIndex());
    }
    try {
      metadata.saveMembers(members);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    return log.purge(last).thenApply(_ -> log.getStartIndex());
  }

  /// Closes the segment with this entry, if it is still open, so that it can be purged.
  public void closeSegmentOf(long index) throws IOException {
    OpenSegment.closeIfItHas(division.getRaftLog(), index);
  }

  /// Lets Ratis apply the entries that were committed before its start, without a leader.
  ///
  /// @return the last of them that the log has
  public long restoreCommitIndex(long index) {
    RaftLog log = division.getRaftLog();
    boolean _ = log.updateCommitIndex(index, term(), false);
    return Math.min(index, log.getLastCommittedIndex());
  }

  /// The latest configuration, which may not be committed yet.
  public LogEntryProto members() {
    RaftConfiguration members = division.getRaftConf();
    return LogProtoUtils.toLogEntryProto(members, null, members.getLogEntryIndex());
  }

  /// Whether this server is the leader of a term, ready or not.
  boolean leadsIn(long term) {
    return division.getInfo().isLeader() && term() == term;
  }

  public long electionAttempts() {
    return transport().elections().attempts();
  }

  private RaftTransport transport() {
    return (RaftTransport) server.getServerRpc();
  }

  /// Index of the last entry that is on the disk of this server.
  public long flushIndex() {
    return division.getRaftLog().getFlushIndex();
  }

  /// Marks the log as not writable: batches that fail from now on complete with the outcome from
  /// [#resolveOutcome].
  public void logFailed() {
    failed = true;
  }

  public void resolveOutcome(LogException reason) {
    outcomeOfFailedWrites.complete(reason);
  }

  /// Blocks until the committed entries are applied and the files are closed.
  public void close() throws IOException {
    machine.prepareClose();
    awaitIdleApplyThread();
    server.close();
    machine.awaitClosed(); // if Ratis has begun to close itself, it has returned at once
  }

  /// After a failed write, Ratis closes the log. The apply thread then fails to read its next entry
  /// and closes the server, which hangs if another thread has begun to close it.
  private void awaitIdleApplyThread() {
    while (machine.hasFailedWrite()
        && !machine.isClosed()
        && division.getInfo().getLastAppliedIndex() < commitIndex()) {
      LockSupport.parkNanos(APPLY_CHECK_INTERVAL.toNanos());
    }
  }

  /// Committed entries are still applied while the server closes, so their batches wait for the
  /// outcome.
  private void fail(long callId, Batch<R> batch, Throwable failure) {
    if (failed) {
      var _ =
          outcomeOfFailedWrites.thenAccept(reason -> {
            inFlight.remove(callId);
            batch.fail(reason);
          });
      return;
    }
    inFlight.remove(callId);
    if (batch.mayBeApplied()) {
      batch.fail(
          new LogException(
              Reason.UNKNOWN,
              "leadership was lost while committing; the command may be applied",
              failure));
    } else if (failure instanceof ResourceUnavailableException) {
      batch.fail(new LogException(Reason.OVERLOADED, "too many entries are in flight", failure));
    } else {
      batch.fail(new LogException(Reason.NO_LEADER, config.id() + " is not the leader", failure));
    }
  }
}
