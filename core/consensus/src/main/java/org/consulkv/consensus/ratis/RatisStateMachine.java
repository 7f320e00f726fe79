package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.consulkv.consensus.batch.Batch;
import org.consulkv.consensus.batch.EntryCodec;
import org.consulkv.consensus.replica.LogRetention;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.storage.RaftMetadataBackup;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.consensus.storage.SnapshotReceiver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts a [Replica] to the state machine interface of Ratis, for the lifetime of one Ratis
/// server.
///
/// After an exception on its apply thread, Ratis closes the server from that thread. But if another
/// thread is closing it already, the apply thread spins and the other waits for it, both for ever.
/// So only the first of the two ends the server: after an exception, [#prepareClose] waits until
/// Ratis has closed it; after [#prepareClose], Ratis sees no exception, and the remaining entries
/// are skipped.
///
/// Threading: Ratis applies entries on one thread; events come from any of its threads.
public final class RatisStateMachine<R> extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);

  private static final CompletableFuture<Message> NO_REPLY =
      CompletableFuture.completedFuture(Message.EMPTY);

  private final Replica<R> replica;
  private final SnapshotFiles snapshots;
  private final SnapshotReceiver snapshotReceiver;
  private final LogRetention retention;
  private final Events events;
  private final InFlightBatches<R> inFlight = new InFlightBatches<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.RUNNING);
  private volatile boolean writeFailed;
  private volatile @Nullable RaftLog log;
  private volatile @Nullable SegmentDirectory segmentDirectory;
  private volatile @Nullable Described described;
  private volatile long fetchedIndex = RaftLog.INVALID_LOG_INDEX;

  private enum Phase {
    RUNNING,
    FAILED,
    CLOSING,
    FAILED_WHILE_CLOSING
  }

  private interface Step<E extends Exception> {
    void run() throws E;
  }

  private record Described(SnapshotFiles.Snapshot snapshot, SnapshotInfo info) {}

  /// Lifecycle events of a Ratis server.
  public interface Events {
    /// This server is the leader and has applied all entries of earlier terms.
    void leaderReady();

    void notLeader();

    /// This server has applied a configuration. The first entry of every leader is one, and that
    /// leader is ready once it has applied it too.
    default void configurationApplied() {}

    /// Writing an entry failed; Ratis writes no further entries.
    void logFailed(Throwable cause);

    void closed();

    /// Called on the thread that writes the log, before it syncs entries.
    default void beforeSync() {}

    /// The leader could not read an entry for a follower, or could not send it a snapshot.
    default void readFailed() {}

    /// The leader has sent an entry of this length, which is beyond the [EntryCapacity].
    default void entryTooLong(int bytes) {}
  }

  public RatisStateMachine(Replica<R> replica, SnapshotFiles snapshots, Events events) {
    this.replica = replica;
    this.snapshots = snapshots;
    this.snapshotReceiver = new SnapshotReceiver(snapshots);
    this.retention = new LogRetention(replica.bytes());
    this.events = events;
  }

  InFlightBatches<R> inFlight() {
    return inFlight;
  }

  LogRetention retention() {
    return retention;
  }

  void readFailed() {
    events.readFailed();
  }

  void entryTooLong(int bytes) {
    events.entryTooLong(bytes);
  }

  /// Ratis offers the log only through a lock that it holds while it closes.
  void logOpened(RaftLog opened) {
    log = opened;
  }

  /// Shared by all that save the members while the server runs.
  RaftMetadataBackup metadata() {
    return snapshotReceiver.metadata();
  }

  /// Waits until no further entry is applied: all committed ones are, or applying failed.
  void awaitClosed() {
    closed.join();
  }

  boolean isClosed() {
    return closed.isDone();
  }

  /// Must precede every call that closes the server. It may be repeated.
  void prepareClose() {
    if (phase.compareAndExchange(Phase.RUNNING, Phase.CLOSING) == Phase.FAILED) {
      closed.join();
    }
  }

  /// Runs a step of the apply thread, and returns false if it was skipped or failed while closing.
  private <E extends Exception> boolean advance(Step<E> step) throws E {
    if (phase.get() == Phase.FAILED_WHILE_CLOSING) {
      return false;
    }
    try {
      step.run();
      return true;
    } catch (Throwable failure) {
      if (phase.compareAndSet(Phase.RUNNING, Phase.FAILED)) {
        throw failure;
      }
      phase.set(Phase.FAILED_WHILE_CLOSING);
      LOG.error("failed to apply the log while closing it", failure);
      return false;
    }
  }

  /// Whether an entry could not be written. It is true before the future of that entry fails.
  boolean hasFailedWrite() {
    return writeFailed;
  }

  /// The last entry that Ratis has read from the log to apply it; later ones must not be purged.
  /// After a restart in a running process, Ratis begins again at the latest snapshot, so this index
  /// is behind that of the replica.
  long fetchedIndex() {
    return fetchedIndex;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    segmentDirectory = new SegmentDirectory(storage.getStorageDir().getRoot().toPath());
    fetchedIndex = takeSnapshot();
    getLifeCycle().startAndTransition(() -> {});
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    RaftClientRequest request = transaction.getClientRequest();
    Batch<R> batch = request == null ? null : inFlight.byCallId(request.getCallId());
    if (batch != null) {
      batch.appended(() ->
          transaction.getLogEntry() == null
              ? Long.MAX_VALUE
              : transaction.getLogEntry().getIndex());
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    return advance(() -> apply(transaction.getLogEntry()))
        ? NO_REPLY
        : CompletableFuture.failedFuture(new IOException("the log is closed"));
  }

  private void apply(LogEntryProto entry) {
    fetchedIndex = entry.getIndex();
    replica.apply(
        TermIndex.valueOf(entry),
        inFlight.ofEntry(entry.getStateMachineLogEntry()),
        () ->
            EntryCodec.decode(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
  }

  /// Ratis has no event for the end of a sync. But it calls this before each one, and with
  /// [RatisSettings] it waits for the returned future right afterwards. Traces depend on that, and
  /// a failure of the future fails the write.
  @Override
  public CompletableFuture<Void> flush(long index) {
    try {
      Objects.requireNonNull(segmentDirectory).syncIfChanged(log);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    events.beforeSync();
    var flushed =
        new CompletableFuture<Void>() {
          @Override
          public Void get() throws InterruptedException, ExecutionException {
            inFlight.synced(index);
            return super.get();
          }
        };
    flushed.complete(null);
    return flushed;
  }

  /// After a failure the log still has the members, and is not purged until they are saved.
  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
    try {
      metadata()
          .saveMembers(
              LogEntryProto.newBuilder()
                  .setTerm(term)
                  .setIndex(index)
                  .setConfigurationEntry(members)
                  .build());
    } catch (IOException e) {
      events.logFailed(e);
    }
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    fetchedIndex = index;
    if (advance(() -> replica.skip(TermIndex.valueOf(term, index)))) {
      events.configurationApplied(); // the only kind of entry without commands
    }
  }

  @Override
  public TermIndex getLastAppliedTermIndex() {
    return replica.applied();
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    try {
      return snapshots.newest().map(this::info).orElse(null);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the snapshots", e);
    }
  }

  /// `SnapshotScheduler` takes snapshots, so this only reports the newest.
  @Override
  public long takeSnapshot() {
    SnapshotInfo newest = getLatestSnapshot();
    return newest == null ? RaftLog.INVALID_LOG_INDEX : newest.getIndex();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshotReceiver;
  }

  /// Called when Ratis has written the last part of a snapshot, before it purges the log.
  @Override
  public void pause() {
    try {
      snapshotReceiver.storeFinished(events::logFailed);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot store a snapshot from the leader", e);
    }
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  /// Replaces the state by the snapshot that the leader sent.
  @Override
  public void reinitialize() throws IOException {
    boolean _ = advance(() -> replica.restore(snapshots.newestFirst().getFirst()));
    getLifeCycle().startAndTransition(() -> {});
  }

  @Override
  public void notifyLeaderReady() {
    events.leaderReady();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    events.notLeader();
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    writeFailed = true;
    // Ratis closes the log next if it is the leader's own entry. A follower must not wait here:
    // the holder of the log's lock may be waiting for this thread to empty its queue.
    if (entry != null && inFlight.ofEntry(entry.getStateMachineLogEntry()) != null) {
      stopCacheEviction();
    }
    events.logFailed(cause);
  }

  /// Ratis calls this before it closes the log, whether Ratis or the agent closes the server.
  @Override
  public void close() {
    stopCacheEviction();
    closed.complete(null);
    events.closed();
  }

  private void stopCacheEviction() {
    RaftLog opened = log;
    if (opened != null) {
      CacheEviction.stop(opened);
    }
  }

  /// Ratis asks several times for each entry, and a new [FileInfo] reads the length of the file.
  @SuppressWarnings("ReferenceEquality") // a replaced file is a new object
  private SnapshotInfo info(SnapshotFiles.Snapshot snapshot) {
    Described known = described;
    if (known == null || known.snapshot() != snapshot) {
      var file = new FileInfo(snapshot.file(), null);
      known = new Described(snapshot, new SingleFileSnapshotInfo(file, snapshot.at()));
      described = known;
    }
    return known.info();
  }
}
