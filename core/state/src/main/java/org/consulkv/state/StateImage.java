package org.consulkv.state;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.consulkv.ports.LaterVersionException;
import org.consulkv.state.codec.BlockInput;
import org.consulkv.state.codec.BlockOutput;
import org.consulkv.state.codec.MessageReader;
import org.consulkv.state.codec.MessageWriter;
import org.consulkv.state.codec.TextPool;
import org.consulkv.state.radix.TreeScan;
import org.jspecify.annotations.Nullable;

/// The whole state in a snapshot file, whose format `snapshot.proto` describes.
///
/// Reading builds the trees in place, and computes the hash and the memory of each row while it is
/// in the processor's cache. So replacing a state by the image copies and hashes no row.
///
/// Threading: confined to the thread that reads it.
public final class StateImage {
  /// No store reaches a greater index: a file that has one is damaged.
  private static final long GREATEST_INDEX = Long.MAX_VALUE / 2;

  /// Rows with lists grow by a larger factor than keys. This length is accepted with any heap,
  /// because the API can create it.
  private static final int MAX_STRUCTURED_ROW_BYTES = (2 << 20) + (128 << 10);

  private static final int STRUCTURED_ROWS_PER_BLOCK = 16;

  private static final int HEADER = 1;
  private static final int TABLE = 2;
  private static final int ROW = 3;

  record Header(
      int version,
      long index,
      long restoreIndex,
      long purgeIndex,
      long savedIndex,
      long clockMicros) {}

  /// Where a state continues after a restore or a recovery.
  ///
  /// @param clockMicros the leader's time, from which fencing tokens continue; 0 below
  ///   [StateVersion#FENCE_OFFSET]
  public record Continuation(long index, long clockMicros) {}

  record TableHeader(String name, long lastIndex) {}

  /// Chooses the object that represents a decoded row. It must have the same encoding.
  public interface Substitution {
    Substitution NONE =
        new Substitution() {
          @Override
          public <T> T of(Table<T> table, T row) {
            return row;
          }
        };

    <T> T of(Table<T> table, T row);
  }

  private int version;
  private long index;
  private long restoreIndex;
  private long purgeIndex;
  private long savedIndex;
  private long clockMicros;
  private final List<TableEdit<?>> tables = new ArrayList<>();
  private final RowHasher hasher = new RowHasher();
  private long hash;
  private long bytes;

  private StateImage() {}

  private <T> void add(Table<T> table, MessageReader encoded, Substitution substitution)
      throws IOException {
    T row;
    try {
      row = substitution.of(table, table.codec().read(encoded));
      long changed = table.indexOf().applyAsLong(row);
      if (changed < 0 || changed > index) {
        throw new IOException("its index " + changed + " is greater than that of the snapshot");
      }
    } catch (IOException e) {
      throw new IOException("cannot read a row of table " + table + ": " + e.getMessage(), e);
    }
    hash += hasher.hash(table, row);
    bytes += table.rowBytes(row);
    T repeated = rows(table).put(table.primaryKey(row), row);
    if (repeated != null) {
      hash -= hasher.hash(table, repeated);
      bytes -= table.rowBytes(repeated);
    }
  }

  int version() {
    return version;
  }

  public long index() {
    return index;
  }

  /// The [#index] before a conversion or a [#rewrite].
  public long savedIndex() {
    return savedIndex == 0 ? index : savedIndex;
  }

  /// That of the [Continuation]; 0 unless the file is the result of a [#rewrite].
  public long clockMicros() {
    return clockMicros;
  }

  long restoreIndex() {
    return restoreIndex;
  }

  /// The index of the last purge that the writer knew of; 0 for none.
  public long purgeIndex() {
    return Math.min(purgeIndex, index);
  }

  /// The sum of the hashes of all rows.
  long hash() {
    return hash;
  }

  /// Approximate memory of all rows.
  long bytes() {
    return bytes;
  }

  @SuppressWarnings("unchecked") // an edit has the row type of its table
  <T> TableEdit<T> rows(Table<T> table) {
    return (TableEdit<T>) tables.get(table.number());
  }

  public static void write(Snapshot snapshot, long purgeIndex, OutputStream target)
      throws IOException {
    var writer =
        new Writer(
            target,
            new Header(
                snapshot.version(), snapshot.index(), snapshot.restoreIndex(), purgeIndex, 0, 0));
    for (Table<?> table : snapshot.schema().tables()) {
      writer.copy(snapshot, table);
    }
    writer.finish();
  }

  /// Writes a file row by row. A table may be started several times; its last start sets its index.
  ///
  /// Threading: confined to one thread.
  public static final class Writer {
    private final BlockOutput blocks;
    private @Nullable Table<?> current;

    public Writer(OutputStream target, int version, long index, long restoreIndex)
        throws IOException {
      this(target, new Header(version, index, restoreIndex, 0, 0, 0));
    }

    /// Starts the conversion of a foreign snapshot that was saved at an earlier index.
    public static Writer converting(OutputStream target, int version, long index, long savedIndex)
        throws IOException {
      return new Writer(target, new Header(version, index, 1, 0, savedIndex, 0));
    }

    private Writer(OutputStream target, Header first) throws IOException {
      blocks = new BlockOutput(target);
      blocks.field(HEADER, encode(first));
    }

    /// Writes a whole table of a state.
    public <T> void copy(Snapshot snapshot, Table<T> table) throws IOException {
      start(table, snapshot.lastIndex(table));
      TreeScan<T> rows = snapshot.rows(table);
      for (T row = rows.next(); row != null; row = rows.next()) {
        row(table, row);
      }
    }

    public void start(Table<?> table, long lastIndex) throws IOException {
      current = table;
      var header = new MessageWriter();
      SnapshotCodec.writeTableHeader(new TableHeader(table.name(), lastIndex), header);
      blocks.field(TABLE, header.toByteArray());
    }

    /// Writes a row. If another table was started last, this starts the row's table with index 0.
    public <T> void row(Table<T> table, T row) throws IOException {
      if (table != current) {
        start(table, 0);
      }
      blocks.field(ROW, table.codec(), row);
    }

    public void finish() throws IOException {
      blocks.finish();
    }
  }

  /// Reads only the version of the state in a file.
  ///
  /// @throws IOException if it is not a snapshot, or of a version that this release does not know
  public static int version(InputStream source) throws IOException {
    StateImage image = new StateImage();
    BlockInput blocks = new BlockInput(source);
    if (!blocks.next() || blocks.number() != HEADER) {
      throw new IOException("the snapshot does not begin with a header");
    }
    image.readHeader(blocks.field());
    return image.version;
  }

  /// Reads a file whose bytes may arrive in parts. It cannot be used after an exception.
  ///
  /// Threading: confined to one thread.
  public static final class Reader {
    private final StateImage image = new StateImage();
    private final TextPool texts = new TextPool();
    private final Schema schema;
    private final BlockInput blocks;
    private final Substitution substitution;
    private @Nullable Table<?> table;
    private boolean started;
    private boolean ended;

    public Reader(Schema schema, InputStream source, Substitution substitution) throws IOException {
      this.substitution = substitution;
      this.schema = schema;
      Snapshot empty = Snapshot.empty(schema);
      schema.tables().forEach(each -> image.tables.add(new TableEdit<>(each, empty)));
      image.tables.forEach(TableEdit::clear); // then they do not list their changes
      blocks = new BlockInput(source);
    }

    /// Reads the rows of all blocks that have arrived completely.
    public void readAvailable() throws IOException {
      while (!ended && blocks.isNextAvailable()) {
        readField();
      }
    }

    /// Approximate memory of the rows that were read.
    public long bytes() {
      return image.bytes;
    }

    /// Reads the rest of the file.
    ///
    /// @throws IOException if the file is damaged, incomplete, or of a version that this release
    ///   does not know
    public StateImage finish() throws IOException {
      while (!ended) {
        readField();
      }
      if (!started) {
        throw new IOException("the snapshot is empty");
      }
      return image;
    }

    private void readField() throws IOException {
      ended = !blocks.next();
      if (ended) {
        return;
      }
      switch (blocks.number()) {
        case HEADER -> image.readHeader(blocks.field());
        case TABLE -> table = image.readTable(schema, blocks.field());
        case ROW -> {
          if (table != null) {
            image.add(table, blocks.message().sharing(texts), substitution);
          }
        }
        default -> {}
      }
      if (!started && blocks.number() != HEADER) {
        throw new IOException("the snapshot does not begin with a header");
      }
      started = true;
    }
  }

  private static byte[] encode(Header header) {
    var out = new MessageWriter();
    SnapshotCodec.writeHeader(header, out);
    return out.toByteArray();
  }

  private void readHeader(byte[] encoded) throws IOException {
    Header header = SnapshotCodec.readHeader(new MessageReader(encoded));
    version = header.version();
    index = header.index();
    restoreIndex = header.restoreIndex();
    purgeIndex = header.purgeIndex();
    savedIndex = header.savedIndex();
    clockMicros = header.clockMicros();
    if (version > StateVersion.latest()) {
      throw new LaterVersionException(
          "the snapshot has state version "
              + version
              + " of a later release, this release supports versions up to "
              + StateVersion.latest()
              + ": install the later release");
    }
    if (version < StateVersion.FIRST) {
      throw new IOException("the snapshot has the invalid state version " + version);
    }
    if (index < 1 || index > GREATEST_INDEX || restoreIndex < 1 || restoreIndex > index) {
      throw new IOException(
          "the snapshot's index is " + index + ", that of its last restore " + restoreIndex);
    }
  }

  private @Nullable Table<?> readTable(Schema schema, byte[] encoded) throws IOException {
    TableHeader header = SnapshotCodec.readTableHeader(new MessageReader(encoded));
    Table<?> table = schema.named(header.name());
    if (table != null) {
      rows(table).lastIndex = header.lastIndex();
    }
    return table;
  }

  /// Copies a file, and changes its index and the rows of one table. Other rows are not decoded.
  ///
  /// @param raise receives the index at which the snapshot was saved. The file's index never falls
  /// @param change must keep the row's key and indexes
  /// @return the number of rows that differ
  /// @throws IOException if the file is damaged or incomplete
  public static <T> long rewrite(
      InputStream source,
      OutputStream target,
      LongFunction<Continuation> raise,
      Table<T> table,
      UnaryOperator<T> change)
      throws IOException {
    BlockInput in = new BlockInput(source);
    BlockOutput out = new BlockOutput(target);
    boolean isInTable = false;
    long changed = 0;
    while (in.next()) {
      if (in.number() == TABLE) {
        isInTable =
            SnapshotCodec.readTableHeader(new MessageReader(in.field()))
                .name()
                .equals(table.name());
      }
      if (in.number() == ROW && isInTable) {
        T before = table.codec().read(in.message());
        T after = change.apply(before);
        changed += after.equals(before) ? 0 : 1;
        out.field(ROW, table.codec(), after);
      } else if (in.number() == HEADER) {
        Header saved = SnapshotCodec.readHeader(new MessageReader(in.field()));
        long savedIndex = saved.savedIndex() == 0 ? saved.index() : saved.savedIndex();
        Continuation next = raise.apply(savedIndex);
        out.field(
            HEADER,
            encode(
                new Header(
                    saved.version(),
                    Math.max(saved.index(), next.index()),
                    saved.restoreIndex(),
                    saved.purgeIndex(),
                    savedIndex,
                    next.clockMicros())));
      } else {
        out.field(in.number(), in.field());
      }
    }
    out.finish();
    return changed;
  }

  /// Receives each row of a file.
  public interface RowVisitor {
    /// @param table the table's name
    /// @param row null if this release does not know the table
    /// @param bytes the row's size in the file
    void row(String table, @Nullable Object row, int bytes) throws IOException;
  }

  /// The approximate memory of a snapshot that is being restored.
  ///
  /// @param sharedBytes the part of `rowBytes` that [SharedRows] saves
  public record RestoreSize(long fileBytes, long rowBytes, long sharedBytes) {}

  /// Estimates the memory that restoring a file over a state needs.
  ///
  /// @param maxBlockBytes the longest block that this server has the memory to decode
  /// @throws IOException if it is damaged or incomplete, or a row is too large to decode
  public static RestoreSize restoreSize(StateView present, InputStream source, long maxBlockBytes)
      throws IOException {
    long[] file = {0};
    long[] rows = {0};
    var shared = new SharedRows();
    shared.shareWith(present);
    scan(
        present.schema(),
        new BlockInput(source, maxBlockBytes),
        Math.max(MAX_STRUCTURED_ROW_BYTES, maxBlockBytes / STRUCTURED_ROWS_PER_BLOCK),
        (name, row, bytes) -> {
          Table<?> table = present.schema().named(name);
          file[0] += bytes;
          if (table != null && row != null) {
            rows[0] += Change.rowBytes(table, row);
            shared.count(table, row);
          }
        });
    return new RestoreSize(file[0], rows[0], shared.savedBytes());
  }

  /// Reads and checks a whole file row by row, without keeping it in memory.
  ///
  /// @throws IOException if it is damaged or incomplete
  public static void scan(Schema schema, InputStream source, RowVisitor visitor)
      throws IOException {
    scan(schema, new BlockInput(source), Long.MAX_VALUE, visitor);
  }

  private static void scan(
      Schema schema, BlockInput blocks, long maxStructuredBytes, RowVisitor visitor)
      throws IOException {
    String name = "";
    while (blocks.next()) {
      if (blocks.number() == TABLE) {
        name = SnapshotCodec.readTableHeader(new MessageReader(blocks.field())).name();
      } else if (blocks.number() == ROW) {
        Table<?> table = schema.named(name);
        if (blocks.length() > maxStructuredBytes && table != null && !table.holdsValues()) {
          throw new IOException("a row of table " + name + " is too large for this server's heap");
        }
        Object row = table == null ? null : table.codec().read(blocks.message());
        visitor.row(name, row, blocks.length());
      }
    }
  }
}
