package org.consulkv.state;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;

/// Encodes and decodes the rows of a table. Each row is a protobuf message, so that fields can be
/// added.
public interface RowCodec<T> {

  void write(T row, CodedOutputStream out) throws IOException;

  /// Reads fields until the end of the input and skips unknown ones.
  T read(CodedInputStream in) throws IOException;

  /// Hashes everything that [#write] writes. Override it for rows that change often: hashing them
  /// without encoding is faster.
  default long hash(T row, RowHasher hasher) {
    return hasher.encoded(this, row);
  }
}
