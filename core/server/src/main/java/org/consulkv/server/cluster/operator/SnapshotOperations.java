package org.consulkv.server.cluster.operator;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.turns.Turns;
import org.consulkv.limits.turns.WorkerThreads;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.StateMachine.SnapshotImage;
import org.consulkv.server.cluster.migration.ConsulExport;
import org.consulkv.server.cluster.migration.ConsulImport;
import org.consulkv.server.cluster.migration.ConversionReport;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.server.engine.settings.ServerObserver.Operation;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.restore.RestoreOutcome;
import org.consulkv.state.restore.UploadTable;
import org.consulkv.state.store.Store;
import org.consulkv.state.store.Tables;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the state to a snapshot archive, and restores it from one.
///
/// Threading: thread-safe. The methods block, so the operations call them on [#THREADS].
public final class SnapshotOperations {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotOperations.class);

  /// Saving and restoring compute for seconds, and a virtual thread would keep its carrier from
  /// other requests.
  public static final Executor THREADS = WorkerThreads.of("snapshot-archive", 8);

  private static final int IN_FLIGHT = 16;

  /// Each save occupies a processor until it has computed the checksum of the whole state.
  private static final int MAX_SAVES = 2;

  private static final int MAX_WAITING_SAVES = 256;
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  private final Turns saves =
      Turns.forWork(
          MAX_SAVES, Turns.QueueLimits.of(MAX_WAITING_SAVES, MAX_WAIT, Overload.of("snapshots")));

  private final ReplicatedLog<Outcome> log;
  private final Store store;
  private final CommandProposer writes;
  private final ServerObserver observer;
  private final ClusterMembers pool;
  private final Clock clock;
  private final RandomSource randomSource;
  private final AtomicBoolean restoring = new AtomicBoolean();
  private volatile Supplier<ScheduleStatus> schedule = () -> ScheduleStatus.OFF;
  private volatile KeyEncryption encryption = KeyEncryption.NONE;
  private volatile @Nullable Instant lastSaved;

  public SnapshotOperations(
      ReplicatedLog<Outcome> log,
      Store store,
      CommandProposer writes,
      Clock clock,
      RandomSource randomSource,
      ServerObserver observer,
      ClusterMembers pool) {
    this.pool = pool;
    this.log = log;
    this.store = store;
    this.writes = writes;
    this.observer = observer;
    this.clock = clock;
    this.randomSource = randomSource;
  }

  /// Returns the current state as an archive. Call it after a read barrier, unless a stale snapshot
  /// is sufficient.
  public SnapshotArchive save() {
    return archive(store.snapshot().index(), store.capture());
  }

  /// Sets the source of [ScheduleStatus.Get], which must not block.
  public void reportSchedule(Supplier<ScheduleStatus> status) {
    schedule = status;
  }

  /// Sets the keys that protect the certificate authority when it comes from Consul or goes there.
  public void convertAuthorityWith(KeyEncryption keys) {
    encryption = keys;
  }

  public ScheduleStatus schedule() {
    return schedule.get();
  }

  /// When a caller last took a snapshot from this server; empty if none has since its start.
  public Optional<Instant> lastSaved() {
    return Optional.ofNullable(lastSaved);
  }

  /// An archive has all secrets, and replaces all tokens.
  interface OnArchive<R extends @Nullable Object> extends Action<R> {
    @Override
    default Permission permission(Context context) {
      return Permission.ACL_WRITE;
    }

    @Override
    default CompletableFuture<R> run(Context context) {
      return CompletableFuture.supplyAsync(
          () -> {
            try {
              return runBlocking(context.capability(SnapshotOperations.class), context.caller());
            } catch (IOException e) {
              throw new UncheckedIOException("failed to close an archive", e);
            }
          },
          THREADS);
    }

    R runBlocking(SnapshotOperations snapshots, Caller caller) throws IOException;
  }

  /// An archive, and the number of objects of each kind that its format cannot hold.
  public record Export(SnapshotArchive archive, Map<String, Long> omitted) {}

  /// As [SnapshotOperations#save].
  ///
  /// @param consul the servers of HashiCorp Consul whose format to use; empty for our own
  public record Save(Optional<ConsulExport.Target> consul) implements OnArchive<Export> {
    @Override
    public boolean isQuery() {
      return true;
    }

    public Save(boolean forConsul) {
      this(forConsul ? Optional.of(ConsulExport.Target.DEFAULT) : Optional.empty());
    }

    @Override
    public CompletableFuture<Export> run(Context context) {
      // A copy, because cancelling the request must not free the slot of a save that continues.
      return context
          .capability(SnapshotOperations.class)
          .saves
          .run(context.caller().id(), () -> OnArchive.super.run(context))
          .copy();
    }

    @Override
    public Export runBlocking(SnapshotOperations snapshots, Caller caller) {
      caller.current().require(Permission.ACL_WRITE); // it may have waited for its turn
      Export export = export(snapshots);
      snapshots.lastSaved = snapshots.clock.now();
      return export;
    }

    private Export export(SnapshotOperations snapshots) {
      if (consul.isEmpty()) {
        return new Export(snapshots.save(), Map.of());
      }
      Snapshot state = snapshots.store.exactSnapshot().get();
      consul.get().requireSupport(state);
      return new Export(
          snapshots.archive(
              state.index(),
              out -> ConsulExport.write(state, snapshots.encryption, consul.get(), out)),
          consul.get().omissions(state, snapshots.encryption).omitted());
    }
  }

  /// Replaces the state by that of an archive, through the log. The archive is first received
  /// completely and its checksums are verified; then the whole state changes at once. Fails if the
  /// archive is invalid, another restore is in progress, or the log refuses the commands.
  ///
  /// @param archive is closed at the end
  /// @param spool directory for temporary files
  /// @param force whether to accept [ConversionReport#lostProtections]
  public record Restore(InputStream archive, Path spool, boolean force) implements OnArchive<Void> {
    @Override
    public Void runBlocking(SnapshotOperations snapshots, Caller caller) throws IOException {
      try (archive) {
        snapshots.restore(caller, archive, spool, force);
        return null;
      }
    }
  }

  /// Like [Restore], for a snapshot of a Consul cluster that continues to run; see
  /// [ConsulImport.Target]. Also fails if clients have changed something here since the previous
  /// copy.
  ///
  /// @param overwrite whether to discard such changes instead
  public record Follow(InputStream archive, Path spool, boolean overwrite)
      implements OnArchive<ConversionReport> {
    @Override
    public ConversionReport runBlocking(SnapshotOperations snapshots, Caller caller)
        throws IOException {
      try (archive) {
        return snapshots.follow(caller, archive, spool, overwrite);
      }
    }
  }

  private SnapshotArchive archive(long index, SnapshotImage image) {
    LogStatus status = log.status();
    try {
      return SnapshotArchive.of(image, index, status.term(), status.peers(), clock.now());
    } catch (IOException e) {
      throw new ApiException(ErrorKind.INTERNAL, "failed to take the snapshot: " + e, e);
    }
  }

  void restore(Caller caller, InputStream archive, Path spool, boolean force) {
    replaceState(
            caller,
            archive,
            spool,
            received ->
                received.convertFromConsul(
                    ConsulImport.Target.replacing(store.snapshot(), encryption), force),
            _ -> null)
        .ifPresent(report ->
            report
                .omitted()
                .forEach((what, count) ->
                    LOG.atWarn()
                        .addKeyValue("count", count)
                        .addKeyValue("omitted", what)
                        .log("part of the snapshot of Consul was not restored")));
  }

  private ConversionReport follow(
      Caller caller, InputStream archive, Path spool, boolean overwrite) {
    Snapshot present = store.snapshot();
    Set<String> members =
        pool.members().stream()
            .filter(ClusterMember::isAlive)
            .map(member -> FoldedName.fold(member.name()))
            .collect(Collectors.toSet());
    return replaceState(
        caller,
        archive,
        spool,
        received ->
            received
                .convertFromConsul(
                    new ConsulImport.Target(present, true, members, encryption), false)
                .orElseThrow(() ->
                    new ApiException(
                        ErrorKind.BAD_REQUEST,
                        "the snapshot does not have the format of HashiCorp Consul")),
        report -> {
          CopyGuard.contents(CopyGuard.lostChanges(present, report.keptTables()))
              .forEach(report::overwrite);
          return new RestoreCommand.Copy(overwrite, report.keptTables(), present.index());
        });
  }

  private <R> R replaceState(
      Caller caller,
      InputStream archive,
      Path spool,
      Function<UploadedSnapshot, R> convert,
      Function<R, RestoreCommand.@Nullable Copy> conditions) {
    if (!restoring.compareAndSet(false, true)) {
      throw new ApiException(
          ErrorKind.TOO_MANY_REQUESTS, "another snapshot is being restored; try again later");
    }
    try (UploadedSnapshot received = UploadedSnapshot.receive(archive, spool)) {
      R converted = convert.apply(received);
      requireVersion(received);
      discardAbandonedUpload();
      requireMemory(received);
      // The client decides how long the upload takes, and its token may be gone by now.
      caller.current().require(Permission.ACL_WRITE);
      long upload = randomSource.below(Long.MAX_VALUE);
      try {
        Runnable ended = observer.started(Operation.RESTORE);
        upload(received, upload, conditions.apply(converted));
        ended.run();
        return converted;
      } catch (ApiException refused) {
        // Starting another upload removes the parts, whose memory may be the reason for the
        // failure.
        var _ = writes.propose(new RestoreCommand.Begin(upload));
        throw refused;
      }
    } finally {
      restoring.set(false);
    }
  }

  /// All servers must support the version of the uploaded state.
  private void requireVersion(UploadedSnapshot received) {
    int version;
    try (InputStream state = received.open()) {
      version = StateImage.version(state);
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "failed to restore the snapshot: " + e.getMessage(), e);
    }
    await(writes.requireStateVersion(version));
  }

  /// Frees the memory of an upload whose server has stopped. A single row only marks a start.
  private void discardAbandonedUpload() {
    if (store.snapshot().rows(UploadTable.TABLE).count() > 1) {
      await(writes.propose(new RestoreCommand.Begin(randomSource.below(Long.MAX_VALUE))));
    }
  }

  /// Small rows take many times their length in the file.
  private void requireMemory(UploadedSnapshot received) {
    try (InputStream state = received.open()) {
      writes.requireMemoryForRestore(
          StateImage.restoreBytes(Tables.SCHEMA, state, HeapShare.INPUT.bytes()));
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "failed to restore the snapshot: " + e.getMessage(), e);
    }
  }

  private void upload(UploadedSnapshot received, long upload, RestoreCommand.@Nullable Copy copy) {
    await(writes.propose(new RestoreCommand.Begin(upload)));
    Deque<CompletableFuture<Outcome>> sent = new ArrayDeque<>();
    long sequence = 0;
    try (InputStream state = received.open()) {
      for (Bytes part = next(state); !part.isEmpty(); part = next(state)) {
        if (sent.size() == IN_FLIGHT) {
          await(sent.remove());
        }
        sent.add(writes.propose((Command) new RestoreCommand.Chunk(upload, sequence, part)));
        sequence++;
      }
    } catch (IOException e) {
      throw new ApiException(ErrorKind.STORAGE, "failed to read the received snapshot: " + e, e);
    }
    sent.forEach(SnapshotOperations::await);
    await(writes.propose(new RestoreCommand.Commit(upload, sequence, copy)));
  }

  private static Bytes next(InputStream state) throws IOException {
    return Bytes.owning(state.readNBytes(RestoreCommand.CHUNK_BYTES));
  }

  private static void await(CompletableFuture<?> proposed) {
    Object outcome;
    try {
      outcome = proposed.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof ApiException api ? api : failed;
    }
    if (outcome instanceof RestoreOutcome.Conflict conflict) {
      throw new ApiException(
          ErrorKind.CONFLICT,
          "the new cluster was changed since the last copy, and the next one would undo the changes"
              + " of "
              + String.join(", ", CopyGuard.contents(conflict.tables())));
    }
    if (outcome instanceof Outcome.Failed failed) {
      throw new ApiException(ErrorKind.REFUSED, "failed to restore snapshot: " + failed.message());
    }
  }
}
