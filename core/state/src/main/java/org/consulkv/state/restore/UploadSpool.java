package org.consulkv.state.restore;

import org.consulkv.base.binary.Bytes;

/// Keeps the bytes of the parts in the [UploadTable]. A server keeps large uploads on its disk,
/// because the heap has no room for a snapshot both as a file and as rows. No outcome depends on
/// the place.
///
/// Threading: called on the apply thread, except for [#heapBytes] and the methods of [Content].
public interface UploadSpool {
  /// Keeps everything in the heap.
  UploadSpool NONE =
      new UploadSpool() {
        @Override
        public Content keep(Bytes part) {
          return new InHeap(part);
        }

        @Override
        public void release() {}

        @Override
        public long heapBytes(long uploadBytes) {
          return uploadBytes;
        }
      };

  /// The bytes of one part.
  interface Content {
    /// @throws java.io.UncheckedIOException if the disk fails
    Bytes read();

    int length();
  }

  /// A part that was not written to the disk.
  record InHeap(Bytes read) implements Content {
    @Override
    public int length() {
      return read.length();
    }
  }

  /// Never fails: a part that cannot be written stays in the heap.
  Content keep(Bytes part);

  /// Reports that the latest state has no parts. Readers of earlier states may still need them.
  void release();

  /// The memory that an upload of this length needs.
  long heapBytes(long uploadBytes);
}
