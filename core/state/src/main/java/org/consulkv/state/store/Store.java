package org.consulkv.state.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.StateMachine;
import org.consulkv.state.AttemptTag;
import org.consulkv.state.Change;
import org.consulkv.state.ChecksumHistory;
import org.consulkv.state.Command;
import org.consulkv.state.Database;
import org.consulkv.state.Outcome;
import org.consulkv.state.RemovedTree;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.Transaction;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.codec.TextPool;
import org.consulkv.state.history.HistoryOutcome;
import org.consulkv.state.history.HistoryTables;
import org.consulkv.state.history.HistoryUsage;
import org.consulkv.state.kv.ChangeLog;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreOutcome;
import org.consulkv.state.restore.UploadDecoder;
import org.consulkv.state.restore.UploadSpool;
import org.consulkv.state.restore.UploadTable;
import org.jspecify.annotations.Nullable;

/// The state of a server: applies commands and provides snapshots. Its index counts commands: each
/// applied command takes the next index, except [Command.RaiseVersion] and one that was meant for
/// [another term][RecentOutcomes].
///
/// A large rollback or sync is applied by a [BackgroundApply], and snapshots are provisional until
/// it ends.
///
/// Threading: [#apply] and [#restore] are called by the log's apply thread only; the rest by any
/// thread. `lock` separates them from the end of a [BackgroundApply].
public final class Store implements StateMachine<Outcome> {
  private static final int DEFAULT_CHANGE_LIMIT = 65_536;

  private static final long DEFAULT_CHANGE_LIMIT_BYTES = 16L << 20;

  /// A command counts as large if it may change more keys than this part of the change log holds.
  private static final int LARGE_COMMAND_DIVISOR = 4;

  /// The commands that pass a large one may use this part of the state's memory, and at least as
  /// much as the change log.
  private static final int BACKLOG_DIVISOR = 8;

  private final Lock lock = new ReentrantLock();
  private final int largeKeys;
  private final long changeLimitBytes;
  private final ChangeLog changes;
  private final RecentOutcomes recent;
  private final Database database;
  private final HistoryUsage historyUsage = new HistoryUsage();
  private volatile UploadDecoder upload = new UploadDecoder(UploadSpool.NONE);
  private final CatalogDigests digests = new CatalogDigests();
  private final TextPool texts = new TextPool();
  private final AtomicLong loads = new AtomicLong();
  private volatile long purgeIndex;
  private volatile Runnable purgeObserver = () -> {};
  private volatile Runnable restoreObserver = () -> {};

  /// Replaced by a restore, so that trees from before it are not subtracted.
  private volatile AtomicLong keys = new AtomicLong();

  /// Null if large commands are applied like all others.
  private volatile @Nullable Executor largeCommands;

  /// Null unless the state is provisional.
  private volatile @Nullable BackgroundApply running;

  private volatile Consumer<Change> observer = _ -> {};
  private volatile Consumer<RemovedTree<?>> treeObserver = _ -> {};
  private volatile LongConsumer discardObserver = _ -> {};
  private volatile Consumer<ExpiryTables.LoggedClock> clockObserver = _ -> {};

  public Store() {
    this(DEFAULT_CHANGE_LIMIT_BYTES, Runnable::run);
  }

  /// @param changeLimitBytes maximum memory of the change log, approximately
  /// @param background visits the rows of large removed trees; runs one task at a time, in order
  public Store(long changeLimitBytes, Executor background) {
    this(DEFAULT_CHANGE_LIMIT, changeLimitBytes, background);
  }

  /// A removed tree counts as large if its rows would not fit into the change log.
  ///
  /// @param changeLimit maximum number of changes in the change log
  public Store(int changeLimit, long changeLimitBytes, Executor background) {
    database = new Database(Tables.SCHEMA, changeLimit, background);
    changes = new ChangeLog(changeLimit, changeLimitBytes);
    recent = new RecentOutcomes(changeLimitBytes / 2);
    largeKeys = changeLimit / LARGE_COMMAND_DIVISOR;
    this.changeLimitBytes = changeLimitBytes;
  }

  /// Lets other commands continue during a large rollback or sync, whose outcome is then
  /// [Outcome.Pending].
  ///
  /// @param executor runs one task at a time, on another thread than the caller's
  public void applyLargeCommandsOn(Executor executor) {
    largeCommands = executor;
  }

  /// Keeps the parts of restores there. Call it before the first snapshot or command is applied.
  public void spoolUploadsIn(UploadSpool spool) {
    upload = new UploadDecoder(spool);
  }

  /// The memory that this store needs for a restore, beside its present state.
  public long bytesToRestore(StateImage.RestoreSize size) {
    return upload.spool().heapBytes(size.fileBytes()) + size.rowBytes() - size.sharedBytes();
  }

  /// The latest snapshot. It contains the effect of every acknowledged command, except in the rows
  /// of its [reservation][Snapshot#reservation].
  public Snapshot snapshot() {
    return database.snapshot();
  }

  /// The index up to which all watches have fired. An armed watch that has not fired yet is not
  /// affected by any change up to this index.
  public long notifiedIndex() {
    return database.notifiedIndex();
  }

  /// Approximate memory of all rows, including those of a snapshot that is being restored.
  public long bytes() {
    BackgroundApply background = running;
    return database.bytes() + upload.bytes() + (background == null ? 0 : background.bytes());
  }

  /// The number of entries in the key-value table.
  public long keys() {
    return keys.get();
  }

  /// Runs the action when [#bytes], [#keys] and all watches reflect the commands that have been
  /// applied.
  public void afterSettling(Runnable action) {
    database.afterSettling(action);
  }

  /// The most recent changes of keys. For a moment it can contain changes that [#snapshot] does
  /// not.
  public ChangeLog changes() {
    return changes;
  }

  /// The outcomes of the latest retryable writes.
  public RecentOutcomes recentOutcomes() {
    return recent;
  }

  /// Summarizes the catalog of any snapshot.
  public CatalogDigests digests() {
    return digests;
  }

  public ChecksumHistory checksums() {
    return database.checksums();
  }

  /// Sets the observer of changes. It is called with [Transaction#eachChange] on the apply thread,
  /// just before the change becomes visible; not for the changes of a restore. It must return
  /// quickly.
  public void observe(Consumer<Change> changeObserver) {
    observer = changeObserver;
  }

  /// Sets the observer of large removed trees, whose rows [#observe] does not report. It is called
  /// just before the removal becomes visible.
  public void observeTrees(Consumer<RemovedTree<?>> action) {
    treeObserver = action;
  }

  /// Sets the action that gets the memory of all rows, just before a restore replaces them.
  public void observeDiscards(LongConsumer action) {
    discardObserver = action;
  }

  /// Sets the action that runs on the apply thread after a purge.
  public void observePurges(Runnable action) {
    purgeObserver = action;
  }

  /// Sets the action that runs on the apply thread after an uploaded snapshot has replaced the
  /// state.
  public void observeRestores(Runnable action) {
    restoreObserver = action;
  }

  /// Sets the action that runs on the apply thread when the clock of expiring keys has a new
  /// reading.
  public void observeClock(Consumer<ExpiryTables.LoggedClock> action) {
    clockObserver = action;
  }

  @Override
  public List<Outcome> apply(List<Bytes> commands) {
    lock.lock();
    try {
      return applyInOrder(commands);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void enterTerm(long term) {
    recent.enterTerm(term);
  }

  /// A tagged command that is applied, but not published yet.
  private record Tagged(AttemptTag tag, long index, Outcome outcome) {}

  private List<Outcome> applyInOrder(List<Bytes> commands) {
    List<Outcome> outcomes = new ArrayList<>(commands.size());
    List<Tagged> tagged = new ArrayList<>(0);
    Object uploads = snapshot().version(UploadTable.TABLE);
    Transaction txn = database.begin();
    for (Bytes encoded : commands) {
      AttemptTag tag = CommandCodec.attempt(encoded);
      if (tag != null && tag.term() != recent.term()) {
        outcomes.add(new Outcome.OtherTerm());
        continue;
      }
      LoggedCommand next = LoggedCommand.decode(encoded, texts);
      if (txn.isFull()) {
        publish(txn);
        txn = database.begin();
      }
      BackgroundApply background = running;
      if (background != null && !background.accept(next)) {
        publish(txn);
        background.awaitEnd();
        txn = database.begin();
      }
      Executor executor = largeCommands;
      KeyScope scope = KeyScope.of(next.command());
      if (executor != null && scope != null && scope.isLarge(next.command(), txn, largeKeys)) {
        publish(txn);
        outcomes.add(start(next, scope, executor));
        txn = database.begin();
      } else {
        outcomes.add(next.apply(txn, historyUsage, upload));
      }
      if (tag != null) {
        tagged.add(new Tagged(tag, txn.index(), outcomes.getLast()));
      }
    }
    publish(txn);
    for (Tagged command : tagged) {
      recent.add(command.tag(), command.index(), command.outcome());
    }
    upload.clearIfAbandoned(txn.index());
    if (!snapshot().version(UploadTable.TABLE).equals(uploads)) {
      releaseUnusedSpool();
    }
    for (Outcome outcome : outcomes) {
      if (outcome instanceof HistoryOutcome.Purged purged) {
        changes.purge(purged.key().encoded(), purged.index());
        purgeIndex = purged.index();
        recent.clear(txn.index());
        purgeObserver.run();
      } else if (outcome instanceof RestoreOutcome.Restored) {
        recent.clear(txn.index());
        restoreObserver.run();
      }
    }
    return outcomes;
  }

  private Outcome start(LoggedCommand large, KeyScope scope, Executor executor) {
    Invariant.check(running == null, "two commands are applied in the background");
    Snapshot before = snapshot();
    long limitBytes = Math.max(changeLimitBytes, bytes() / BACKLOG_DIVISOR);
    var background = new BackgroundApply(large, scope, before, historyUsage, lock, limitBytes);
    running = background;
    Transaction txn = database.beginReservation(scope.reserve(before));
    large.begin(txn);
    resetStreams(scope, txn.index());
    publish(txn);
    executor.execute(() -> background.run(exact -> end(scope, exact)));
    return background;
  }

  private Runnable end(KeyScope scope, Snapshot exact) {
    resetStreams(scope, exact.index()); // sessions may have released keys in the scope
    AtomicLong count = keys;
    Runnable settle =
        database.endReservation(
            exact,
            (lost, gained) -> {
              treeObserver.accept(lost);
              if (lost.table() == KvTable.TABLE) {
                lost.onMeasured(totals -> count.addAndGet(-totals.rows()));
                gained.onMeasured(totals -> count.addAndGet(totals.rows()));
              }
            });
    running = null;
    return settle;
  }

  private void resetStreams(KeyScope scope, long index) {
    changes.append(new Change(index, KvTable.TABLE, scope.prefix().encoded(), null, null), 0);
  }

  /// Returns the state at the present index. If that is provisional, getting it blocks until it is
  /// exact.
  public Supplier<Snapshot> exactSnapshot() {
    Snapshot latest = snapshot();
    if (latest.reservation() == null) {
      return () -> latest;
    }
    lock.lock();
    try {
      BackgroundApply background = running;
      return background == null ? exactSnapshot() : background.exactState();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long stagedBytes() {
    return upload.partBytes();
  }

  @Override
  public long erasureIndex() {
    return purgeIndex;
  }

  /// Writing the image waits for the [#exactSnapshot].
  @Override
  public SnapshotImage capture() {
    Supplier<Snapshot> captured = exactSnapshot();
    long purged = purgeIndex;
    return out -> StateImage.write(captured.get(), purged, out);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    upload.clear();
    StateImage image =
        new StateImage.Reader(Tables.SCHEMA, in, UploadTable.spoolingTo(upload.spool())).finish();
    lock.lock();
    try {
      BackgroundApply background = running;
      if (background != null) {
        background.awaitEnd();
      }
      historyUsage.clear();
      recent.clear(Long.MAX_VALUE); // until the new index is known
      publish(database.begin(image));
      recent.clear(snapshot().index());
      loads.incrementAndGet();
      releaseUnusedSpool();
      purgeIndex = image.purgeIndex();
    } finally {
      lock.unlock();
    }
  }

  /// The index of the last purge of a key; 0 if there was none since release 2.0.
  public long purgeIndex() {
    return purgeIndex;
  }

  /// A number that grows whenever the whole state is replaced. Caches need it because a repair can
  /// change the state without changing any index.
  public long generation() {
    return snapshot().restoreIndex() + loads.get();
  }

  private void releaseUnusedSpool() {
    if (!UploadTable.hasParts(snapshot())) {
      upload.spool().release();
    }
  }

  private void publish(Transaction txn) {
    database.publish(txn, (next, large) -> notifyObservers(txn, next, large));
  }

  private void notifyObservers(Transaction txn, Snapshot next, List<RemovedTree<?>> large) {
    if (txn.replaced()) {
      changes.restart(next.index());
      discardObserver.accept(database.bytes());
    }
    if (next.lastIndex(ExpiryTables.CLOCK) != snapshot().lastIndex(ExpiryTables.CLOCK)) {
      ExpiryTables.clock(next).ifPresent(clockObserver);
    }
    Consumer<Change> currentObserver = observer;
    txn.eachChange(change -> {
      currentObserver.accept(change);
      if (change.table() == KvTable.TABLE || change.table() == HistoryTables.CHANGES) {
        upload.stateLost(change.retainedBytes());
      }
      if (change.table() == KvTable.TABLE) {
        changes.append(change, change.retainedBytes());
        keys.addAndGet((change.after() == null ? 0 : 1) - (change.before() == null ? 0 : 1));
      }
    });
    large.forEach(treeObserver);
    if (!large.isEmpty() || next.reservation() != null) {
      upload.stateLost(Long.MAX_VALUE); // their size is not known yet
    }
    if (txn.replaced()) {
      keys = new AtomicLong(next.everything(KvTable.ID, WatchSet.NONE).count());
      return;
    }
    for (RemovedTree<?> tree : large) {
      if (tree.table() == KvTable.TABLE) {
        AtomicLong count = keys;
        tree.onMeasured(removed -> count.addAndGet(-removed.rows()));
      }
    }
  }
}
