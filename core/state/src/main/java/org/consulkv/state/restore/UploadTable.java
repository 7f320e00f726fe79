package org.consulkv.state.restore;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;

/// The parts of a snapshot that is being uploaded.
public final class UploadTable {
  private UploadTable() {}

  /// One part. A row with sequence -1 records that the upload was started.
  record Part(long upload, long sequence, UploadSpool.Content content, long index) {
    Part(long upload, long sequence, Bytes data, long index) {
      this(upload, sequence, new UploadSpool.InHeap(data), index);
    }

    Bytes data() {
      return content.read();
    }

    int heapBytes() {
      return content instanceof UploadSpool.InHeap ? content.length() : 0;
    }
  }

  record PartId(long upload, long sequence) {
    Bytes encoded() {
      byte[] bytes = new byte[2 * Long.BYTES];
      for (int i = 0; i < Long.BYTES; i++) {
        bytes[i] = (byte) (upload >>> (56 - 8 * i));
        bytes[Long.BYTES + i] = (byte) ((sequence + 1) >>> (56 - 8 * i));
      }
      return Bytes.owning(bytes);
    }
  }

  static final Index<Part, PartId> ID =
      Index.unique("id", part -> new PartId(part.upload(), part.sequence()), PartId::encoded);

  public static final Table<Part> TABLE =
      Table.of(4, RestoreCodec.PART, Part::index, ID).withRowBytes(Part::heapBytes);

  /// Whether a state has parts with data. A single row only marks a start.
  public static boolean hasParts(StateView state) {
    return state.rows(TABLE).stream().anyMatch(part -> part.sequence() >= 0);
  }

  /// Moves the parts of a log snapshot to the spool while it is read.
  public static StateImage.Substitution spoolingTo(UploadSpool spool) {
    return new StateImage.Substitution() {
      @Override
      @SuppressWarnings("unchecked") // T is Part
      public <T> T of(Table<T> table, T row) {
        return row instanceof Part part
            ? (T) new Part(part.upload(), part.sequence(), spool.keep(part.data()), part.index())
            : row;
      }
    };
  }
}
