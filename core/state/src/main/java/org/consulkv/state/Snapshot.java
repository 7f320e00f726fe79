package org.consulkv.state;

import java.util.List;
import org.consulkv.state.radix.RadixTree;
import org.consulkv.state.radix.RowMeter;
import org.jspecify.annotations.Nullable;

/// One immutable version of the whole state.
///
/// Threading: immutable, so thread-safe; reading takes no lock.
public final class Snapshot extends StateView {
  private final int version;
  private final long index;
  private final long restoreIndex;
  private final TableState[] tables;
  private final @Nullable Reservation reservation;

  /// Index of the empty store. Queries report at least 1, so the first change must have a greater
  /// index.
  private static final long FIRST_INDEX = 1;

  private static final Schema NO_TABLES = new Schema(List.of());

  /// The trees of a table, one for each index, and the index of the last change.
  static final class TableState {
    final long lastIndex;
    private final RadixTree<?>[] trees;
    private final Object version = new Object();

    TableState(long lastIndex, RadixTree<?>[] trees) {
      this.lastIndex = lastIndex;
      this.trees = trees;
    }
  }

  Snapshot(
      Schema schema,
      int version,
      long index,
      long restoreIndex,
      TableState[] tables,
      @Nullable Reservation reservation) {
    super(schema, RowMeter.NONE, null);
    this.version = version;
    this.index = index;
    this.restoreIndex = restoreIndex;
    this.tables = tables;
    this.reservation = reservation;
  }

  private Snapshot(Snapshot state, RowMeter meter, @Nullable Reservation guard) {
    super(state.schema(), meter, guard);
    version = state.version;
    index = state.index;
    restoreIndex = state.restoreIndex;
    tables = state.tables;
    reservation = state.reservation;
  }

  /// The state before the first command.
  static Snapshot empty(Schema schema) {
    TableState[] tables = new TableState[schema.tables().size()];
    for (int t = 0; t < tables.length; t++) {
      tables[t] = new TableState(0, emptyTrees(schema.tables().get(t)));
    }
    return new Snapshot(schema, StateVersion.FIRST, FIRST_INDEX, FIRST_INDEX, tables, null);
  }

  /// A state for queries on other data, which use it only to count the rows that they visit.
  public static Snapshot withoutTables(long index) {
    return new Snapshot(NO_TABLES, StateVersion.FIRST, index, FIRST_INDEX, new TableState[0], null);
  }

  private static <T> RadixTree<?>[] emptyTrees(Table<T> table) {
    RadixTree<?>[] trees = new RadixTree<?>[table.indexes().size()];
    for (int i = 0; i < trees.length; i++) {
      trees[i] = RadixTree.<T>empty(table.indexOf());
    }
    return trees;
  }

  /// Whether no command has been applied yet.
  public boolean isNew() {
    return index == FIRST_INDEX;
  }

  /// Whether a leader must raise the version before this state serves: it is that of a new cluster,
  /// or an old release has stored it.
  public boolean awaitsVersion() {
    return version < StateVersion.OF_PREVIOUS_RELEASE;
  }

  /// Whether an old release has stored this state, and no leader has raised its version yet.
  public boolean isOfOldRelease() {
    return awaitsVersion() && !isNew();
  }

  /// Whether a secondary datacenter with this state has recorded which replicas are complete.
  public boolean hasReplicationMarkers() {
    return version >= StateVersion.REPLICATION_MARKERS;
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
    return tables[table.number()].lastIndex;
  }

  @Override
  public Snapshot frozen() {
    return this;
  }

  /// The same state, which counts the rows that are read from it.
  public Snapshot metered(RowMeter meter) {
    return new Snapshot(this, meter, guard());
  }

  @Override
  public @Nullable Reservation reservation() {
    return reservation;
  }

  /// The same state, in which reading a reserved row throws [Reservation.Conflict]. Queries of
  /// clients read only from such snapshots.
  public Snapshot guarded() {
    return reservation == null ? this : new Snapshot(this, meter(), reservation);
  }

  /// The state before the reservation, with the same meter; this one if it is not provisional.
  public Snapshot lastExact() {
    return reservation == null ? this : reservation.before().metered(meter());
  }

  /// Returns an object that is replaced whenever the table changes. Compare it by identity to find
  /// out whether a cached result is still current. It does not keep the rows in memory.
  public Object version(Table<?> table) {
    return tables[table.number()].version;
  }

  TableState state(int table) {
    return tables[table];
  }

  @Override
  @SuppressWarnings("unchecked") // a table's trees hold its rows
  <T> RadixTree<T> tree(Index<T, ?> index) {
    return (RadixTree<T>) tables[index.table().number()].trees[index.position()];
  }
}
