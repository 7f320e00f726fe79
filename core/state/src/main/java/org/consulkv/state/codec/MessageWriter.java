package org.consulkv.state.codec;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.Checksum;
import org.consulkv.base.binary.Bytes;

/// Writes a protobuf message into one growing array. Unlike protobuf's own encoder, it does not
/// need the size of a nested message in advance.
///
/// Threading: confined to one thread.
public final class MessageWriter {
  /// The initial size, and the room for further fields after a large one.
  private static final int SPARE_BYTES = 256;

  private static final int MAX_VARINT_BYTES = 10;

  private byte[] buffer = new byte[SPARE_BYTES];
  private int length;
  private final LongConsumer growth;

  public MessageWriter() {
    this(_ -> {});
  }

  /// @param growth gets the number of further bytes before they are allocated, and may throw
  public MessageWriter(LongConsumer growth) {
    this.growth = growth;
  }

  public void number(int field, long value) {
    tag(field, WIRETYPE_VARINT, 0);
    varint(value);
  }

  public void flag(int field, boolean value) {
    number(field, value ? 1 : 0);
  }

  public void real(int field, double value) {
    fixed64(field, Double.doubleToLongBits(value));
  }

  void fixed64(int field, long value) {
    tag(field, WIRETYPE_FIXED64, 0);
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      buffer[length++] = (byte) (value >>> shift);
    }
  }

  public void text(int field, String value) {
    array(field, value.getBytes(UTF_8));
  }

  public void bytes(int field, Bytes value) {
    array(field, value.shared());
  }

  private void array(int field, byte[] value) {
    tag(field, WIRETYPE_LENGTH_DELIMITED, value.length);
    varint(value.length);
    System.arraycopy(value, 0, buffer, length, value.length);
    length += value.length;
  }

  /// Starts a nested message, and returns the position to pass to [#end].
  public int begin(int field) {
    tag(field, WIRETYPE_LENGTH_DELIMITED, 0);
    return ++length; // after one byte for its length
  }

  /// Ends a nested message. It is moved if its length needs more than one byte.
  public void end(int start) {
    int size = length - start;
    int more = varintBytes(size) - 1;
    if (more > 0) {
      reserve(more);
      System.arraycopy(buffer, start, buffer, start + more, size);
    }
    length = start - 1;
    varint(size);
    length += size;
  }

  /// Ends a nested message, or removes it if it has no fields.
  public void endUnlessEmpty(int field, int start) {
    if (length == start) {
      length -= 1 + varintBytes(field << 3);
    } else {
      end(start);
    }
  }

  /// Starts an empty message in the same array.
  public void clear() {
    length = 0;
  }

  public byte[] toByteArray() {
    growth.accept(length);
    return Arrays.copyOf(buffer, length);
  }

  int length() {
    return length;
  }

  /// Writes the message, and starts an empty one in the same array.
  void drainTo(OutputStream out) throws IOException {
    out.write(buffer, 0, length);
    length = 0;
  }

  /// Adds the message to a checksum.
  public void update(Checksum checksum) {
    checksum.update(buffer, 0, length);
  }

  /// Writes a tag, and makes room for a number and so many more bytes.
  private void tag(int field, int wireType, int moreBytes) {
    reserve(2 * MAX_VARINT_BYTES + moreBytes);
    varint(field << 3 | wireType);
  }

  private void reserve(int bytes) {
    if (bytes > buffer.length - length) {
      int needed = Math.addExact(length, bytes + SPARE_BYTES);
      int capacity = Math.max(needed, 2 * buffer.length);
      growth.accept(capacity - buffer.length);
      buffer = Arrays.copyOf(buffer, capacity);
    }
  }

  private void varint(long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      buffer[length++] = (byte) (rest | 0x80);
    }
    buffer[length++] = (byte) rest;
  }

  private static int varintBytes(int value) {
    return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(value | 1), 7);
  }
}
