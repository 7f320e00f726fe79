package org.consulkv.state.history;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Index;
import org.consulkv.state.RowHasher;
import org.consulkv.state.Table;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvTable;

/// The retained changes of keys, and one row with the settings that exists while history is
/// enabled.
public final class HistoryTables {
  private HistoryTables() {}

  /// @param bytes the memory of all changes and gaps
  /// @param startIndex no earlier state is known; later ones are, except for evicted changes
  /// @param startMillis the time of that index
  /// @param lastMillis the time of the last change
  /// @param evictableIndex changes up to this index are dropped when the memory is full
  public record Status(
      HistoryRetention retention,
      long bytes,
      long startIndex,
      long startMillis,
      long lastMillis,
      long evictableIndex,
      long index) {}

  /// All changes, the oldest first. Those of one key form a chain: the `ModifyIndex` of its entry
  /// leads to the newest, and [UndoRecord#previousIndex] to the one before.
  static final Index<UndoRecord, Bytes> LOG =
      Index.unique("log", row -> position(row.index(), row.key()), bytes -> bytes);

  static final int SAMPLE_INTERVAL = 8;

  /// Further entry points into the chains, by key and with the newest first: deletions, and changes
  /// whose sequence is a multiple of [#SAMPLE_INTERVAL]. Most writes do not change this tree.
  static final Index<UndoRecord, Bytes> BY_KEY =
      Index.sparseUnique(
          "key",
          row ->
              row.deleted() || row.sequence() % SAMPLE_INTERVAL == 0
                  ? Optional.of(id(row.key(), row.sequence()))
                  : Optional.empty(),
          bytes -> bytes);

  public static final Table<UndoRecord> CHANGES =
      Table.of(24, HistoryCodec.UNDO_RECORD, UndoRecord::index, LOG, BY_KEY)
          .withHash(HistoryTables::hashChange)
          .withValues()
          .withRowBytes(row ->
              256
                  + 3 * row.key().encoded().length()
                  + (int) HeapSize.of(row.binding())
                  + row.message().length()
                  + (row.before() == null ? 0 : row.before().value().length()));

  static final Index<Status, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<Status> STATUS =
      Table.of(25, HistoryCodec.STATUS, Status::index, SINGLETON)
          .withHash((row, _) -> hashStatus(row));

  /// Two zero bytes end the key in an id.
  private static final int TERMINATOR_BYTES = 2;

  static Bytes position(long index, Key key) {
    return Index.sequenceKey(index).concat(key.encoded());
  }

  static Bytes id(Key key, long sequence) {
    byte[] id = escape(key, TERMINATOR_BYTES + Long.BYTES);
    ByteBuffer.wrap(id).putLong(id.length - Long.BYTES, ~sequence);
    return Bytes.owning(id);
  }

  /// The start of the ids of this key only.
  static Bytes idsOf(Key key) {
    return Bytes.owning(escape(key, TERMINATOR_BYTES));
  }

  /// The start of the ids of all keys with this prefix.
  static Bytes idsUnder(Key prefix) {
    return Bytes.owning(escape(prefix, 0));
  }

  /// Puts a one after each zero byte, which keeps the order of keys, and appends zero bytes.
  private static byte[] escape(Key key, int padding) {
    int length = escapedLength(key);
    if (length == key.encoded().length()) {
      return Arrays.copyOf(key.encoded().shared(), length + padding);
    }
    byte[] escaped = new byte[length + padding];
    int at = 0;
    for (byte next : key.encoded().shared()) {
      escaped[at++] = next;
      if (next == 0) {
        escaped[at++] = 1;
      }
    }
    return escaped;
  }

  static int escapedLength(Key key) {
    int length = 0;
    for (byte next : key.encoded().shared()) {
      length += next == 0 ? 2 : 1;
    }
    return length;
  }

  private static long hashChange(UndoRecord row, RowHasher hasher) {
    if (row.binding() != null) {
      return hasher.encoded(HistoryCodec.UNDO_RECORD, row);
    }
    long hash =
        row.before() == null
            ? hasher.hash(row.key().encoded(), Bytes.EMPTY)
            : KvTable.hash(row.before(), hasher);
    hash = RowHasher.mix(hash, row.sequence());
    hash = RowHasher.mix(hash, row.index());
    hash = RowHasher.mix(hash, row.previousIndex());
    hash = RowHasher.mix(hash, row.timeMillis());
    hash = RowHasher.mix(hash, row.ttlNanos());
    hash = RowHasher.mix(hash, (row.deleted() ? 1 : 0) | (row.ephemeral() ? 2 : 0));
    hash = RowHasher.mix(hash, row.message().hashCode());
    if (!row.authorName().isEmpty()) { // other rows have the hash that release 2.0 computes
      hash = RowHasher.mix(hash, row.authorName().hashCode());
    }
    return RowHasher.mix(hash, row.author().hashCode());
  }

  private static long hashStatus(Status row) {
    long hash = row.retention().maxAge().toNanos();
    hash = RowHasher.mix(hash, row.retention().maxVersions());
    hash = RowHasher.mix(hash, row.retention().maxBytes());
    hash = RowHasher.mix(hash, row.bytes());
    hash = RowHasher.mix(hash, row.startIndex());
    hash = RowHasher.mix(hash, row.startMillis());
    hash = RowHasher.mix(hash, row.lastMillis());
    hash = RowHasher.mix(hash, row.evictableIndex());
    return RowHasher.mix(hash, row.index());
  }
}
