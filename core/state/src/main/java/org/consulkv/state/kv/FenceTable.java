package org.consulkv.state.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import org.consulkv.state.Index;
import org.consulkv.state.RowCodec;
import org.consulkv.state.Table;
import org.consulkv.state.codec.DecodedFields;
import org.consulkv.state.codec.ProtobufFields;

/// The fencing numbers of locked keys.
public final class FenceTable {
  /// The memory that releasing a lock needs for a moment. It is counted from the start, because a
  /// session releases all its locks in one command, which cannot be refused.
  private static final int RELEASE_BYTES = 384;

  private FenceTable() {}

  /// @param index the index at which the lock was acquired
  public record Fence(Key key, long index) {}

  private static final RowCodec<Fence> CODEC =
      new RowCodec<>() {
        @Override
        public void write(Fence row, CodedOutputStream out) throws IOException {
          ProtobufFields.bytes(out, 1, row.key().encoded());
          ProtobufFields.number(out, 2, row.index());
        }

        @Override
        public Fence read(CodedInputStream in) throws IOException {
          DecodedFields fields = DecodedFields.read(in);
          return new Fence(new Key(fields.bytes(1)), fields.number(2));
        }
      };

  static final Index<Fence, Key> ID = Index.unique("id", Fence::key, Key::encoded);

  public static final Table<Fence> TABLE =
      Table.of(23, "kv-fences", CODEC, Fence::index, ID)
          .withRowBytes(row -> RELEASE_BYTES + row.key().encoded().length());
}
