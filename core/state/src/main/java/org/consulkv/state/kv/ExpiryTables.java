package org.consulkv.state.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.consulkv.ports.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.RowCodec;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.WatchSet;
import org.consulkv.state.codec.DecodedFields;
import org.consulkv.state.codec.ProtobufFields;

/// The deadlines of expiring keys, and the clock that they refer to. They are not part of the
/// entries, so that other keys need no memory for them and a renewal fires no watch of the key.
public final class ExpiryTables {
  private ExpiryTables() {}

  /// @param dueNanos the value of [LoggedClock#elapsedNanos] at which the key expires
  public record Deadline(Key key, long ttlNanos, long dueNanos, long index) {}

  /// The time that leaders have logged. It never runs faster than real time (ADR 0280).
  ///
  /// @param source the process of the last reading
  /// @param readingNanos its greatest reading
  /// @param awaitedIndex the clock stands still until a reading was taken after this index; 0 while
  ///   it runs
  public record LoggedClock(
      long elapsedNanos, long source, long readingNanos, long awaitedIndex, long index) {}

  private static final RowCodec<Deadline> DEADLINE_CODEC =
      new RowCodec<>() {
        @Override
        public void write(Deadline row, CodedOutputStream out) throws IOException {
          ProtobufFields.bytes(out, 1, row.key().encoded());
          ProtobufFields.number(out, 2, row.ttlNanos());
          ProtobufFields.number(out, 3, row.dueNanos());
          ProtobufFields.number(out, 4, row.index());
        }

        @Override
        public Deadline read(CodedInputStream in) throws IOException {
          DecodedFields fields = DecodedFields.read(in);
          return new Deadline(
              new Key(fields.bytes(1)), fields.number(2), fields.number(3), fields.number(4));
        }
      };

  private static final RowCodec<LoggedClock> CLOCK_CODEC =
      new RowCodec<>() {
        @Override
        public void write(LoggedClock row, CodedOutputStream out) throws IOException {
          ProtobufFields.number(out, 1, row.elapsedNanos());
          ProtobufFields.number(out, 2, row.source());
          ProtobufFields.number(out, 3, row.readingNanos());
          ProtobufFields.number(out, 4, row.awaitedIndex());
          ProtobufFields.number(out, 5, row.index());
        }

        @Override
        public LoggedClock read(CodedInputStream in) throws IOException {
          DecodedFields fields = DecodedFields.read(in);
          return new LoggedClock(
              fields.number(1),
              fields.number(2),
              fields.number(3),
              fields.number(4),
              fields.number(5));
        }
      };

  static final Index<Deadline, Key> ID = Index.unique("id", Deadline::key, Key::encoded);
  static final Index<Deadline, Long> DUE =
      Index.shared("due", Deadline::dueNanos, Index::numberKey);

  public static final Table<Deadline> DEADLINES =
      Table.of(21, "kv-deadlines", DEADLINE_CODEC, Deadline::index, ID, DUE)
          .withRowBytes(row -> 64 + 2 * row.key().encoded().length());

  static final Index<LoggedClock, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<LoggedClock> CLOCK =
      Table.of(22, "kv-clock", CLOCK_CODEC, LoggedClock::index, SINGLETON);

  /// The logged clock; empty before the first reading.
  public static Optional<LoggedClock> clock(StateView view) {
    return view.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE);
  }

  static long elapsedNanos(StateView view) {
    return clock(view).map(LoggedClock::elapsedNanos).orElse(0L);
  }
}
