package org.consulkv.routing.operation;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.MemoryBudget;

/// The message at the start of a stream, preceded by its length in four bytes.
public final class LengthPrefixed {
  private static final int MAX_BYTES = 1 << 20;

  private LengthPrefixed() {}

  public static Bytes of(Bytes message) {
    byte[] length = ByteBuffer.allocate(Integer.BYTES).putInt(message.length()).array();
    return Bytes.owning(length).concat(message);
  }

  public static Bytes read(InputStream in) throws IOException {
    return read(in, _ -> true);
  }

  /// @param hasRoom whether there is memory for a long message of this length
  public static Bytes read(InputStream in, IntPredicate hasRoom) throws IOException {
    var data = new DataInputStream(in);
    int length = data.readInt();
    if (length < 0
        || length > MAX_BYTES
        || (length > MemoryBudget.SMALL_BYTES && !hasRoom.test(length))) {
      throw new IOException("invalid length of a stream's first message: " + length);
    }
    byte[] message = new byte[length];
    data.readFully(message);
    return Bytes.owning(message);
  }
}
