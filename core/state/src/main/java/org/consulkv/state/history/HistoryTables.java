package org.consulkv.state.history;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.consulkv.ports.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.RowCodec;
import org.consulkv.state.RowHasher;
import org.consulkv.state.Table;
import org.consulkv.state.codec.DecodedFields;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCodec;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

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

  private static final RowCodec<UndoRecord> CHANGE_CODEC =
      new RowCodec<>() {
        @Override
        public void write(UndoRecord row, CodedOutputStream out) throws IOException {
          ProtobufFields.bytes(out, 1, row.key().encoded());
          ProtobufFields.number(out, 2, row.sequence());
          ProtobufFields.number(out, 3, row.index());
          ProtobufFields.number(out, 4, row.previousIndex());
          ProtobufFields.number(out, 5, row.timeMillis());
          ProtobufFields.text(out, 6, row.author());
          ProtobufFields.bytes(out, 7, encode(row.before()));
          ProtobufFields.flag(out, 8, row.deleted());
          ProtobufFields.number(out, 9, row.ttlNanos());
        }

        @Override
        public long hash(UndoRecord row, RowHasher hasher) {
          long hash =
              row.before() == null
                  ? hasher.hash(row.key().encoded(), Bytes.EMPTY)
                  : KvCodec.ENTRY.hash(row.before(), hasher);
          hash = RowHasher.mix(hash, row.sequence());
          hash = RowHasher.mix(hash, row.index());
          hash = RowHasher.mix(hash, row.previousIndex());
          hash = RowHasher.mix(hash, row.timeMillis());
          hash = RowHasher.mix(hash, row.ttlNanos());
          hash = RowHasher.mix(hash, row.deleted() ? 1 : 0);
          return RowHasher.mix(hash, row.author().hashCode());
        }

        @Override
        public UndoRecord read(CodedInputStream in) throws IOException {
          DecodedFields fields = DecodedFields.read(in);
          KvEntry before =
              fields.bytes(7).isEmpty()
                  ? null
                  : KvCodec.ENTRY.read(CodedInputStream.newInstance(fields.bytes(7).shared()));
          return new UndoRecord(
              new Key(fields.bytes(1)),
              fields.number(2),
              fields.number(3),
              fields.number(4),
              fields.number(5),
              fields.text(6),
              before,
              fields.number(9),
              fields.number(8) != 0);
        }
      };

  private static final RowCodec<Status> STATUS_CODEC =
      new RowCodec<>() {
        @Override
        public void write(Status row, CodedOutputStream out) throws IOException {
          ProtobufFields.number(out, 1, row.retention().maxAge().toNanos());
          ProtobufFields.number(out, 2, row.retention().maxVersions());
          ProtobufFields.number(out, 3, row.retention().maxBytes());
          ProtobufFields.number(out, 4, row.bytes());
          ProtobufFields.number(out, 5, row.startIndex());
          ProtobufFields.number(out, 6, row.startMillis());
          ProtobufFields.number(out, 7, row.lastMillis());
          ProtobufFields.number(out, 8, row.index());
          ProtobufFields.number(out, 9, row.evictableIndex());
        }

        @Override
        public long hash(Status row, RowHasher hasher) {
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

        @Override
        public Status read(CodedInputStream in) throws IOException {
          DecodedFields fields = DecodedFields.read(in);
          return new Status(
              new HistoryRetention(
                  Duration.ofNanos(fields.number(1)), fields.number(2), fields.number(3)),
              fields.number(4),
              fields.number(5),
              fields.number(6),
              fields.number(7),
              fields.number(9),
              fields.number(8));
        }
      };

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
      Table.of(24, "kv-history", CHANGE_CODEC, UndoRecord::index, LOG, BY_KEY)
          .withRowBytes(row ->
              256
                  + 3 * row.key().encoded().length()
                  + (row.before() == null ? 0 : row.before().value().length()));

  static final Index<Status, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<Status> STATUS =
      Table.of(25, "kv-history-status", STATUS_CODEC, Status::index, SINGLETON);

  /// Two zero bytes end the key in an id.
  private static final int TERMINATOR_BYTES = 2;

  /// Encodes an index in order, with five bits in each byte. Every write adds a child to one node
  /// of this tree and removes one from another, which is cheaper with 32 children than with 256.
  static Bytes indexKey(long index) {
    byte[] digits = new byte[Math.ceilDiv(Long.SIZE, 5)];
    for (int i = 0; i < digits.length; i++) {
      digits[digits.length - 1 - i] = (byte) ((index >>> (5 * i)) & 31);
    }
    return Bytes.owning(digits);
  }

  static Bytes position(long index, Key key) {
    return indexKey(index).concat(key.encoded());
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

  private static Bytes encode(@Nullable KvEntry entry) {
    if (entry == null) {
      return Bytes.EMPTY;
    }
    int size = 96 + entry.key().encoded().length() + entry.value().length();
    return Bytes.owning(ProtobufFields.message(size, out -> KvCodec.ENTRY.write(entry, out)));
  }
}
