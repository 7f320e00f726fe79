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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.StateMachine.SnapshotImage;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.IndexJump;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.safety.SafetySnapshot;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.server.engine.settings.ServerObserver.Operation;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateVersion;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.restore.RestoreOutcome;
import org.consulkv.state.restore.UploadTable;
import org.consulkv.state.store.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the state to a snapshot archive, and restores it from one.
///
/// Threading: thread-safe. The methods block, so the operations call them on [#threads].
public final class SnapshotOperations {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotOperations.class);

  private static final int THREADS = 8;

  private static final int IN_FLIGHT = 16;

  /// Each save occupies a processor until it has computed the checksum of the whole state.
  private static final int MAX_SAVES = 2;

  private static final int MAX_WAITING_SAVES = 256;
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  private final Executor threads;
  private final FairQueue saves;

  private final String datacenter;
  private final DefaultPolicyGuard policyGuard;
  private final ReplicatedLog<Outcome> log;
  private final Store store;
  private final CommandProposer writes;
  private final IndexJump jump;
  private final SafetySnapshots safety;
  private final ServerObserver observer;

  private final Clock clock;
  private final RandomSource randomSource;
  private final AtomicBoolean restoring = new AtomicBoolean();
  private volatile Supplier<ScheduleStatus> schedule = () -> ScheduleStatus.OFF;
  private volatile @Nullable ForeignFormat foreign;
  private volatile @Nullable Instant lastSaved;

  public SnapshotOperations(
      String datacenter,
      AclSettings acl,
      ReplicatedLog<Outcome> log,
      Store store,
      CommandProposer writes,
      IndexJump jump,
      SafetySnapshots safety,
      Clock clock,
      RandomSource randomSource,
      Timers timers,
      ProcessResources.Pools pools,
      ServerObserver observer) {
    threads = pools.of("snapshot-archive", THREADS);
    saves =
        FairQueue.forWork(
            MAX_SAVES,
            FairQueue.QueueLimits.of(
                MAX_WAITING_SAVES, MAX_WAIT, timers, Overload.of("snapshots")));
    this.datacenter = datacenter;
    policyGuard = new DefaultPolicyGuard(acl);
    this.log = log;
    this.store = store;
    this.writes = writes;
    this.jump = jump;
    this.safety = safety;
    this.observer = observer;
    this.clock = clock;
    this.randomSource = randomSource;
  }

  /// Saving and restoring compute for seconds, and a virtual thread would keep its carrier from
  /// other requests.
  public Executor threads() {
    return threads;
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

  /// Without this call, only the native format can be saved and restored.
  public void convertWith(ForeignFormat format) {
    foreign = format;
  }

  /// Lets a server that no other machine can reach restore the snapshots of protected clusters.
  public void restoreDespiteDefaultPolicy() {
    policyGuard.disable();
  }

  public ScheduleStatus schedule() {
    return schedule.get();
  }

  /// When a caller last took a snapshot from this server; empty if none has since its start.
  public Optional<Instant> lastSaved() {
    return Optional.ofNullable(lastSaved);
  }

  /// An archive has all secrets, and replaces all tokens.
  public interface OnArchive<R extends @Nullable Object> extends Action<R> {
    @Override
    default Permission permission(Context context) {
      return Permission.ACL_WRITE;
    }

    @Override
    default CompletableFuture<R> run(Context context) {
      SnapshotOperations snapshots = context.capability(SnapshotOperations.class);
      return CompletableFuture.supplyAsync(
          () -> {
            try {
              return runBlocking(snapshots, context);
            } catch (IOException e) {
              throw new UncheckedIOException("failed to close an archive", e);
            }
          },
          snapshots.threads);
    }

    R runBlocking(SnapshotOperations snapshots, Context context) throws IOException;
  }

  /// An archive, and the number of objects of each kind that its format cannot hold.
  public record Export(SnapshotArchive archive, Map<String, Long> omitted) {}

  /// As [SnapshotOperations#save].
  ///
  /// @param format a name that the [ForeignFormat] knows; empty or `native` for our own
  /// @param force as for [ForeignFormat#export]
  public record Save(String format, boolean force) implements OnArchive<Export> {
    public static final Save NATIVE = new Save("", false);

    @Override
    public boolean isQuery() {
      return true;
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
    public Export runBlocking(SnapshotOperations snapshots, Context context) {
      context.caller().current().require(Permission.ACL_WRITE); // it may have waited for its turn
      Export export = export(snapshots);
      snapshots.lastSaved = snapshots.clock.now();
      return export;
    }

    private Export export(SnapshotOperations snapshots) {
      if (format.isEmpty() || format.equals("native")) {
        return new Export(snapshots.save(), Map.of());
      }
      ForeignFormat foreign = snapshots.foreign;
      if (foreign == null) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST,
            "format must be native: this server has no extension for others");
      }
      Snapshot state = snapshots.store.exactSnapshot().get();
      ForeignFormat.Converted converted = foreign.export(format, state, force);
      return new Export(snapshots.archive(state.index(), converted.image()), converted.omitted());
    }
  }

  /// Replaces the state by that of an archive, through the log. The archive is first received
  /// completely and its checksums are verified; then the whole state changes at once. Fails if the
  /// archive is invalid, another restore is in progress, or the log refuses the commands.
  ///
  /// @param archive is closed at the end
  /// @param spool directory for temporary files
  /// @param force as for [ForeignFormat#convert]; also skips the [DefaultPolicyGuard]
  /// @param requiresUndo as for [SafetySnapshots#before]
  public record Restore(InputStream archive, Path spool, boolean force, boolean requiresUndo)
      implements OnArchive<SafetySnapshot> {
    public Restore(InputStream archive, Path spool, boolean force) {
      this(archive, spool, force, false);
    }

    @Override
    public SafetySnapshot runBlocking(SnapshotOperations snapshots, Context context)
        throws IOException {
      try (archive) {
        return snapshots.restore(context.caller(), this);
      }
    }
  }

  private SnapshotArchive archive(long index, SnapshotImage image) {
    LogStatus status = log.status();
    try {
      return SnapshotArchive.of(
          image, index, status.term(), status.peers(), policyGuard.policy(), clock.now());
    } catch (IOException e) {
      throw new ApiException(ErrorKind.INTERNAL, "failed to take the snapshot: " + e, e);
    }
  }

  SafetySnapshot restore(Caller caller, Restore request) {
    boolean force = request.force();
    ForeignFormat format = foreign;
    Function<UploadedSnapshot, Runnable> convert =
        received -> {
          Runnable report =
              format == null ? () -> {} : format.convert(received, store.snapshot(), force);
          if (!force) {
            policyGuard.check(received);
          }
          return report;
        };
    Replaced<Runnable> replaced =
        replaceState(
            caller, request.archive(), request.spool(), request.requiresUndo(), convert, _ -> null);
    replaced.converted().run();
    return replaced.previous();
  }

  /// The result of a conversion, and the copy of the state that was replaced.
  public record Replaced<R>(R converted, SafetySnapshot previous) {}

  /// Does the work of [Restore], also for operations with a conversion of their own.
  ///
  /// @param convert gives the upload the native format
  /// @param conditions returns those under which the upload replaces the state; null for none
  public <R> Replaced<R> replaceState(
      Caller caller,
      InputStream archive,
      Path spool,
      boolean requiresUndo,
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
      RestoreCommand.Copy copy = conditions.apply(converted);
      long upload = randomSource.below(Long.MAX_VALUE);
      try {
        Runnable ended = observer.started(Operation.RESTORE);
        await(writes.propose(new RestoreCommand.Begin(upload))); // the state is current now
        adopt(received, copy != null);
        SafetySnapshot previous = savePrevious(caller, copy, requiresUndo);
        upload(received, upload, copy);
        ended.run();
        jump.checkClock(store.snapshot());
        LOG.atInfo()
            .addKeyValue("index", store.snapshot().restoreIndex())
            .log("restored a snapshot");
        return new Replaced<>(converted, previous);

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

  /// Applying the restore would raise the state version to that of the upload, which only the
  /// finalization of an upgrade may do.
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

  /// Frees the memory of an upload whose server has stopped.
  private void discardAbandonedUpload() {
    if (UploadTable.hasParts(store.snapshot())) {
      await(writes.propose(new RestoreCommand.Begin(randomSource.below(Long.MAX_VALUE))));
    }
  }

  /// Small rows take many times their length in the file.
  private void requireMemory(UploadedSnapshot received) {
    try (InputStream state = received.open()) {
      var size = StateImage.restoreSize(store.snapshot(), state, HeapShare.INPUT.bytes());
      boolean allSpool =
          store.snapshot().version() >= StateVersion.SPOOLED_RESTORES
              || log.status().peers().size() < 2;
      writes.requireMemoryForRestore(
          allSpool ? store.bytesToRestore(size) : size.fileBytes() + size.rowBytes());
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "failed to restore the snapshot: " + e.getMessage(), e);
    }
  }

  /// Gives the upload the index of an [IndexJump]. Gives the nodes of another datacenter's snapshot
  /// the name of this one, which decides their DNS names and whether their addresses are
  /// translated. The upload is changed before it is logged, so servers of every release get the
  /// same state.
  private void adopt(UploadedSnapshot received, boolean isCopy) {
    UnaryOperator<Node> adopt =
        node -> node.datacenter().isEmpty() ? node : node.withDatacenter(datacenter);
    LongFunction<StateImage.Continuation> raise =
        saved -> jump.afterRestore(store.snapshot(), saved, isCopy);
    try {
      long nodes =
          received.replace(
              (in, out) -> StateImage.rewrite(in, out, raise, CatalogTables.NODES, adopt));
      if (nodes > 0) {
        LOG.atInfo()
            .addKeyValue("nodes", nodes)
            .log("restoring the nodes of another datacenter as those of this one");
      }
    } catch (IOException e) {
      throw new ApiException(ErrorKind.STORAGE, "failed to convert the received snapshot: " + e, e);
    }
  }

  /// A copy of a followed cluster that replaces the previous copy loses nothing, unless it
  /// overwrites the changes of clients.
  private SafetySnapshot savePrevious(
      Caller caller, RestoreCommand.@Nullable Copy copy, boolean requiresUndo) {
    Snapshot state = store.snapshot();
    boolean losesNothing =
        copy != null
            && CopyGuard.hasCopy(state)
            && (!copy.overwrite() || CopyGuard.lostChanges(state, copy.kept()).isEmpty());
    if (losesNothing) {
      return new SafetySnapshot.Empty();
    }
    var saved = safety.before(SafetySnapshots.Cause.RESTORE, caller, requiresUndo);
    await(saved);
    return saved.join();
  }

  private void upload(UploadedSnapshot received, long upload, RestoreCommand.@Nullable Copy copy) {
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
