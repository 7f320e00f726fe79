package org.consulkv.state;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.radix.RadixTree;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The changes of all commands in one log entry, which become visible together. Each command has
/// its own index.
///
/// **Memory.** Publishing needs the changes, for watches, observers and the checksum. A list of
/// them would grow with the work of a command, and keep every row that the command has written and
/// dropped again, such as 70,000 rows of an activity log that has room for 10,000. So the list has
/// a limit. Beyond it, a table remembers its present trees, and its further changes are found by
/// comparing these with the final ones. A command then needs only the new versions of the rows that
/// it leaves behind, and one entry for each change of a table [with
/// order][Table#withOrderedChanges]. The size of a row must include both (`ApplyMemoryTest`).
///
/// Threading: confined to the apply thread.
public final class Transaction extends StateView {
  /// The limit of the listed changes of tables without order: about 4,000 with short keys.
  private static final int MAX_LISTED_BYTES = 1 << 20;

  /// An estimate for a change and the row that it keeps, without their keys.
  private static final int CHANGE_BYTES = 256;

  /// A row may be in several indexes, each with a longer key.
  private static final int KEY_COPIES = 8;

  private static final int MAX_CHANGES = 16_384;

  private final Snapshot base;
  private final RowHasher hasher;

  private final @Nullable TableEdit<?>[] tables;
  private final ChangeList changes = new ChangeList();

  /// The position of the current command's first change.
  private int commandStart;

  /// Counts against [#MAX_LISTED_BYTES]. A rollback does not reduce it.
  private long listedBytes;

  private @Nullable Object scratch;
  private @Nullable Reservation reservation;

  private long timeMillis;
  private int version;
  private long index;
  private long restoreIndex;
  private boolean replaced;
  private long loadedBytes;

  /// The sum of the hashes of the rows that were loaded.
  private long hash;

  Transaction(Snapshot base, RowHasher hasher) {
    super(base.schema(), RowMeter.NONE, null);
    reservation = base.reservation();
    this.base = base;
    this.hasher = hasher;
    tables = new TableEdit<?>[schema().tables().size()];
    version = base.version();
    index = base.index();
    restoreIndex = base.restoreIndex();
  }

  /// Starts a transaction that is never published, on any thread. [#frozen] returns its result.
  public static Transaction unpublished(Snapshot base) {
    return new Transaction(base, new RowHasher());
  }

  /// A state of the transaction to which [#rollback] can return.
  public static final class Savepoint {
    /// Null for a table that had not been edited.
    private final @Nullable Runnable[] undo;

    private final int changes;

    private Savepoint(@Nullable Runnable[] undo, int changes) {
      this.undo = undo;
      this.changes = changes;
    }
  }

  /// Takes the next index for the next command.
  public void beginCommand() {
    index++;
    commandStart = changes.size();
    scratch = null;
    timeMillis = 0;
  }

  /// Like [#beginCommand()], for a command with a time.
  public void beginCommand(Stamp stamp) {
    beginCommand();
    timeMillis = stamp.timeMillis();
  }

  /// The wall-clock time that the leader logged with the current command, since 1970; 0 if none.
  public long timeMillis() {
    return timeMillis;
  }

  /// Returns the temporary state of the current command. It is created at the first call, and again
  /// after a rollback.
  public <T> T scratch(Class<T> type, Supplier<T> create) {
    if (scratch == null) {
      scratch = create.get();
    }
    return type.cast(scratch);
  }

  /// Raises the state's version, whose rules apply to all later commands.
  public void raiseVersion(int to) {
    Invariant.check(
        to <= StateVersion.latest(),
        "the state has version %s of a later release, this release supports versions up to %s:"
            + " install the later release again",
        to,
        StateVersion.latest());
    version = Math.max(version, to);
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public long restoreIndex() {
    return restoreIndex;
  }

  @Override
  public long lastIndex(Table<?> table) {
    TableEdit<?> edit = tables[table.number()];
    return edit == null ? base.lastIndex(table) : edit.lastIndex;
  }

  @Override
  <T> RadixTree<T> tree(Index<T, ?> index) {
    TableEdit<T> edit = existingEdit(index.table());
    return edit == null ? base.tree(index) : edit.current(index.position());
  }

  /// The row with this key in a unique index.
  public <T, K> Optional<T> first(Index<T, K> index, K key) {
    return first(index, key, WatchSet.NONE);
  }

  /// Adds the row, or replaces the one with the same primary key.
  public <T> void put(Table<T> table, T row) {
    TableEdit<T> edit = editOf(table);
    Bytes primaryKey = table.primaryKey(row);
    T before = edit.put(primaryKey, row);
    record(edit, new Change(index, table, primaryKey, before, row));
  }

  /// The change of a reserved row may be missing from the exact state. So it leaves the index of
  /// the table alone, which queries for other rows report, and which must not decrease.
  private void record(TableEdit<?> edit, Change change) {
    if (reservation == null || !reservation.contains(change.table(), change.key())) {
      edit.lastIndex = index;
    }
    if (!edit.isListed()) {
      return;
    }
    changes.add(change);
    if (!change.table().hasOrderedChanges()) {
      listedBytes += CHANGE_BYTES + (long) KEY_COPIES * change.key().length();
      if (listedBytes > MAX_LISTED_BYTES) {
        edit.stopListing();
      }
    }
  }

  /// Makes the state provisional from this transaction on.
  void reserve(Reservation reserved) {
    reservation = reserved;
  }

  @Override
  public @Nullable Reservation reservation() {
    return reservation;
  }

  /// Advances the table's index although no row changed.
  public void touch(Table<?> table) {
    editOf(table).lastIndex = index;
  }

  public <T> void remove(Table<T> table, T row) {
    TableEdit<T> edit = editOf(table);
    Bytes primaryKey = table.primaryKey(row);
    edit.remove(primaryKey, row);
    record(edit, new Change(index, table, primaryKey, row, null));
  }

  /// Removes the rows whose primary key starts with the prefix, and returns whether there were any.
  public <T> boolean removePrefix(Table<T> table, Bytes prefix) {
    TableEdit<T> edit = editOf(table);
    Iterable<T> rows = edit.removePrefix(prefix);
    if (!rows.iterator().hasNext()) {
      return false;
    }
    if (edit.isListed()) {
      changes.add(new RemovedTree<>(index, table, prefix, rows));
    }
    edit.lastIndex = index;
    return true;
  }

  /// The changes that the current command has made to a table so far, in order.
  ///
  /// @param byRow decides for the rows of each removed tree whether they are listed, or reported as
  ///   [one change][Change#isTree]
  public <T> Iterable<Change> changesOfCommand(Table<T> table, Predicate<Iterable<T>> byRow) {
    Invariant.check(table.hasOrderedChanges(), "the changes of %s have no order", table);
    return changes.since(commandStart, table, byRow);
  }

  /// Whether it must be published before the next command. The memory of a log entry is then that
  /// of its largest command, not that of all, and changes that are not listed belong to the last.
  public boolean isFull() {
    return changes.size() > MAX_CHANGES || listedBytes > MAX_LISTED_BYTES;
  }

  @Override
  public Snapshot frozen() {
    return new Snapshot(schema(), version, index, restoreIndex, tableStates(), reservation);
  }

  private Snapshot.TableState[] tableStates() {
    Snapshot.TableState[] states = new Snapshot.TableState[tables.length];
    for (int t = 0; t < states.length; t++) {
      TableEdit<?> edit = tables[t];
      states[t] = edit == null ? base.state(t) : edit.commit();
    }
    return states;
  }

  /// Marks the present state, for a command that may have to be undone.
  public Savepoint savepoint() {
    @Nullable Runnable[] undo = new Runnable[tables.length];
    for (int t = 0; t < tables.length; t++) {
      TableEdit<?> edit = tables[t];
      undo[t] = edit == null ? null : edit.savepoint();
    }
    return new Savepoint(undo, changes.size());
  }

  /// Undoes all changes since the savepoint.
  public void rollback(Savepoint savepoint) {
    for (int t = 0; t < tables.length; t++) {
      Runnable undo = savepoint.undo[t];
      if (undo == null) {
        tables[t] = null;
      } else {
        undo.run();
      }
    }
    changes.truncate(savepoint.changes);
    scratch = null;
  }

  /// Gives the current command this index, unless it has a greater one.
  public void skipTo(long least) {
    index = Math.max(index, least);
  }

  /// Replaces the whole state by an uploaded one. Its rows and tables keep their indexes; the next
  /// command continues from the greater index of both states.
  public void restore(StateImage image) {
    replaceBy(image);
    version = Math.max(version, image.version());
    skipTo(image.index());
    restoreIndex = index;
  }

  /// Replaces the whole state, including its index, by a log snapshot.
  void replaceState(StateImage image) {
    replaceBy(image);
    version = image.version();
    index = image.index();
    restoreIndex = image.restoreIndex();
  }

  private void replaceBy(StateImage image) {
    for (Table<?> table : schema().tables()) {
      replaceBy(image, table);
    }
    hash = image.hash();
    loadedBytes = image.bytes();
    changes.truncate(0);
    commandStart = 0;
    replaced = true;
  }

  private <T> void replaceBy(StateImage image, Table<T> table) {
    editOf(table).replaceBy(image.rows(table));
  }

  /// Whether the whole state was replaced, so that the list of changes is not complete.
  public boolean replaced() {
    return replaced;
  }

  /// The approximate memory that this transaction adds; that of all rows if it has [#replaced] the
  /// state.
  long bytesDifference() {
    long[] bytes = {loadedBytes};
    eachChange(change -> bytes[0] += change.addedBytes());
    return bytes[0];
  }

  /// Passes each change to the consumer, in order. In a table without
  /// [order][Table#withOrderedChanges], the changes that a large command has made to one row may be
  /// combined, and come last.
  public void eachChange(Consumer<Change> consumer) {
    changes.forEach(consumer);
    if (listedBytes > MAX_LISTED_BYTES) {
      for (TableEdit<?> edit : tables) {
        if (edit != null) {
          edit.unlistedChanges(index, consumer);
        }
      }
    }
  }

  /// Leaves the rows of large removed trees out of [#eachChange], [#bytesDifference] and
  /// [#hashDifference]. Call it after the last command.
  ///
  /// @param limit the most rows that the remaining trees have together
  List<RemovedTree<?>> takeLargeTrees(int limit) {
    return changes.takeLargeTrees(limit);
  }

  /// The amount that this transaction adds to the sum of the hashes of all rows and of the last
  /// indexes of the tables; the whole sum if it has [#replaced] the state.
  long hashDifference() {
    long[] sum = {hash};
    for (int t = 0; t < tables.length; t++) {
      TableEdit<?> edit = tables[t];
      if (edit != null) {
        sum[0] += hash(t, edit.lastIndex) - (replaced ? 0 : hash(t, base.state(t).lastIndex));
      }
    }
    eachChange(change -> sum[0] += change.hashDifference(hasher));
    return sum[0];
  }

  private long hash(int table, long lastIndex) {
    return RowHasher.lastIndex(schema().tables().get(table), lastIndex);
  }

  /// Fires the watches of everything that changed. Call it after the committed state was published.
  ///
  /// @param forTrees fires the watches in removed trees
  void fireWatches(Executor forTrees) {
    for (TableEdit<?> edit : tables) {
      if (edit != null) {
        edit.fireWatches(forTrees);
      }
    }
  }

  @SuppressWarnings("unchecked") // an edit has the row type of its table
  private <T> @Nullable TableEdit<T> existingEdit(Table<T> table) {
    return (TableEdit<T>) tables[table.number()];
  }

  private <T> TableEdit<T> editOf(Table<T> table) {
    TableEdit<T> edit = existingEdit(table);
    if (edit == null) {
      edit = new TableEdit<>(table, base);
      tables[table.number()] = edit;
    }
    return edit;
  }
}
