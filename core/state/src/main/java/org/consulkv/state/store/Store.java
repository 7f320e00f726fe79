package org.consulkv.state.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.StateMachine;
import org.consulkv.state.Change;
import org.consulkv.state.ChecksumHistory;
import org.consulkv.state.Command;
import org.consulkv.state.Database;
import org.consulkv.state.Outcome;
import org.consulkv.state.RemovedTree;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateImage;
import org.consulkv.state.Transaction;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.codec.TextPool;
import org.consulkv.state.history.HistoryApply;
import org.consulkv.state.history.HistoryOutcome;
import org.consulkv.state.history.HistoryUsage;
import org.consulkv.state.kv.ChangeLog;
import org.consulkv.state.kv.ExpiryApply;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.RestoreOutcome;
import org.consulkv.state.restore.UploadDecoder;

/// The state of a server: applies commands and provides snapshots. Its index counts commands: each
/// applied command takes the next index, except [Command.RaiseVersion].
///
/// Threading: [#apply], [#capture] and [#restore] are called by the log's apply thread only;
/// [#snapshot], [#changes] and [#checksums] by any thread.
public final class Store implements StateMachine<Outcome> {
  private static final int DEFAULT_CHANGE_LIMIT = 65_536;

  private static final long DEFAULT_CHANGE_LIMIT_BYTES = 16L << 20;

  /// The commands of a log entry are published together until they have made this many changes. So
  /// the memory of an entry is that of its largest command, not that of all.
  private static final int MAX_PENDING_CHANGES = 16_384;

  private final ChangeLog changes;
  private final Database database;
  private final HistoryUsage historyUsage = new HistoryUsage();
  private final UploadDecoder upload = new UploadDecoder();
  private final CatalogDigests digests = new CatalogDigests();
  private final TextPool texts = new TextPool();
  private final AtomicLong loads = new AtomicLong();

  /// Replaced by a restore, so that trees from before it are not subtracted.
  private volatile AtomicLong keys = new AtomicLong();

  private volatile Consumer<Change> observer = _ -> {};
  private volatile Consumer<RemovedTree<?>> treeObserver = _ -> {};
  private volatile Consumer<ExpiryTables.LoggedClock> clockObserver = _ -> {};

  public Store() {
    this(DEFAULT_CHANGE_LIMIT_BYTES, Runnable::run);
  }

  /// @param changeLimitBytes maximum memory of the change log, approximately
  /// @param background visits the rows of large removed trees; runs one task at a time, in order
  public Store(long changeLimitBytes, Executor background) {
    this(DEFAULT_CHANGE_LIMIT, changeLimitBytes, background);
  }

  /// @param changeLimit maximum number of changes in the change log
  /// @param changeLimitBytes maximum memory of the change log, approximately
  public Store(int changeLimit, long changeLimitBytes) {
    this(changeLimit, changeLimitBytes, Runnable::run);
  }

  /// A removed tree counts as large if its rows would not fit into the change log.
  public Store(int changeLimit, long changeLimitBytes, Executor background) {
    database = new Database(Tables.SCHEMA, changeLimit, background);
    changes = new ChangeLog(changeLimit, changeLimitBytes);
  }

  /// The latest snapshot. It contains the effect of every acknowledged command.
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
    return database.bytes() + upload.bytes();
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

  /// Summarizes the catalog of any snapshot.
  public CatalogDigests digests() {
    return digests;
  }

  public ChecksumHistory checksums() {
    return database.checksums();
  }

  /// Sets the observer of changes. It is called for each change, in order, on the apply thread,
  /// just before the change becomes visible; not for the changes of a restore. It must return
  /// quickly.
  public void observe(Consumer<Change> changeObserver) {
    observer = changeObserver;
  }

  /// Sets the observer of large removed trees, whose rows [#observe] does not report. It is called
  /// on the apply thread, just before the removal becomes visible.
  public void observeTrees(Consumer<RemovedTree<?>> action) {
    treeObserver = action;
  }

  /// Sets the action that runs on the apply thread when the clock of expiring keys has a new
  /// reading.
  public void observeClock(Consumer<ExpiryTables.LoggedClock> action) {
    clockObserver = action;
  }

  @Override
  public List<Outcome> apply(List<Bytes> commands) {
    List<Outcome> outcomes = new ArrayList<>(commands.size());
    Transaction txn = database.begin();
    for (Bytes encoded : commands) {
      if (txn.pendingChanges() > MAX_PENDING_CHANGES) {
        publish(txn);
        txn = database.begin();
      }
      long before = txn.index();
      Outcome outcome = apply(txn, CommandCodec.decode(encoded, texts));
      if (txn.index() > before
          && txn.index() != txn.restoreIndex()
          && CopyGuard.hasCopy(txn)
          && !CommandCodec.isAutomatic(encoded)) {
        CopyGuard.record(txn);
      }
      outcomes.add(outcome);
    }
    publish(txn);
    upload.clearIfAbandoned(txn.index());
    for (Outcome outcome : outcomes) {
      if (outcome instanceof HistoryOutcome.Purged purged) {
        changes.purge(purged.key().encoded(), purged.index());
      }
    }
    return outcomes;
  }

  private Outcome apply(Transaction txn, Command command) {
    return command instanceof Command.Stamped stamped
        ? apply(txn, stamped.command(), stamped.stamp())
        : apply(txn, command, Stamp.NONE);
  }

  private Outcome apply(Transaction txn, Command command, Stamp stamp) {
    if (command instanceof Command.RaiseVersion raise) {
      txn.raiseVersion(raise.version());
      return new Outcome.VersionRaised();
    }
    txn.beginCommand(stamp);
    Stamp.ClockReading clock = stamp.clock();
    if (clock != null) {
      ExpiryApply.advanceClock(txn, clock);
    }
    Outcome outcome = ProbeGuard.apply(txn, historyUsage, upload, command);
    if (outcome instanceof RestoreOutcome.Restored) {
      historyUsage.clear();
    }
    Command content = command instanceof AuthorizedCommand it ? it.command() : command;
    String message = content instanceof SyncCommand.Commit commit ? commit.message() : "";
    HistoryApply.record(txn, historyUsage, stamp, message);
    return outcome;
  }

  @Override
  public SnapshotImage capture() {
    Snapshot captured = snapshot();
    return out -> StateImage.write(captured, out);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    upload.clear();
    StateImage image = StateImage.read(Tables.SCHEMA, in);
    historyUsage.clear();
    publish(database.begin(image));
    loads.incrementAndGet();
  }

  /// A number that grows whenever the whole state is replaced. Caches need it because a repair can
  /// change the state without changing any index.
  public long generation() {
    return snapshot().restoreIndex() + loads.get();
  }

  private void publish(Transaction txn) {
    database.publish(txn, (next, large) -> notifyObservers(txn, next, large));
  }

  private void notifyObservers(Transaction txn, Snapshot next, List<RemovedTree<?>> large) {
    if (txn.replaced()) {
      changes.restart(next.index());
    }
    if (next.lastIndex(ExpiryTables.CLOCK) != snapshot().lastIndex(ExpiryTables.CLOCK)) {
      ExpiryTables.clock(next).ifPresent(clockObserver);
    }
    Consumer<Change> currentObserver = observer;
    txn.eachChange(change -> {
      currentObserver.accept(change);
      if (change.table() == KvTable.TABLE) {
        changes.append(change, change.retainedBytes());
        keys.addAndGet((change.after() == null ? 0 : 1) - (change.before() == null ? 0 : 1));
      }
    });
    large.forEach(treeObserver);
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
