package org.consulkv.state.restore;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.Table;

/// The parts of a snapshot that is being uploaded.
public final class UploadTable {
  private UploadTable() {}

  /// One part. A row with sequence -1 records that the upload was started.
  record Part(long upload, long sequence, Bytes data, long index) {}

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
      Table.of(4, RestoreCodec.PART, Part::index, ID).withRowBytes(part -> part.data().length());
}
