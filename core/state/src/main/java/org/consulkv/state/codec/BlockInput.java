package org.consulkv.state.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads the stream that [BlockOutput] writes. Skips fields that are not messages.
///
/// Threading: confined to one thread.
public final class BlockInput {
  /// A longer block is treated as damage: a block has at most 64 KiB and one more field.
  private static final int MAX_BLOCK_BYTES = 64 << 20;

  private static final int HEAD_BYTES = 8;

  private final InputStream source;
  private final long limitBytes;
  private CodedInputStream fields = CodedInputStream.newInstance(new byte[0]);
  private int number;

  /// Starts with the current block. It is used again for each block that fits.
  private byte[] buffer = {};

  /// The length and checksum of the next block, if they were read ahead.
  private @Nullable ByteBuffer nextHead;

  private int fieldStart;
  private int fieldLength;

  public BlockInput(InputStream source) throws IOException {
    this(source, MAX_BLOCK_BYTES);
  }

  /// @param limitBytes the longest block that there is memory for
  public BlockInput(InputStream source, long limitBytes) throws IOException {
    this.limitBytes = limitBytes;
    this.source = source;
    if (!Arrays.equals(source.readNBytes(BlockOutput.MAGIC.length), BlockOutput.MAGIC)) {
      throw new IOException("not a consul-kv snapshot");
    }
  }

  /// Reads the next field.
  ///
  /// @return false at the end of the stream
  /// @throws IOException if the stream is damaged or ends before its end marker
  public boolean next() throws IOException {
    while (true) {
      int tag = fields.readTag();
      if (tag == 0) {
        int length = readBlock();
        if (length == 0) {
          return false;
        }
        fields = CodedInputStream.newInstance(buffer, 0, length);
      } else if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        number = WireFormat.getTagFieldNumber(tag);
        fieldLength = fields.readRawVarint32();
        fieldStart = fields.getTotalBytesRead();
        fields.skipRawBytes(fieldLength);
        return true;
      } else {
        fields.skipField(tag);
      }
    }
  }

  /// Whether the source has made the next field or the end marker [InputStream#available].
  public boolean isNextAvailable() throws IOException {
    if (!fields.isAtEnd()) {
      return true;
    }
    if (nextHead == null && source.available() >= HEAD_BYTES) {
      nextHead = ByteBuffer.wrap(read(HEAD_BYTES));
    }
    return nextHead != null && source.available() >= nextHead.getInt(0);
  }

  /// The number of the current field.
  public int number() {
    return number;
  }

  /// The length of the current field's message in bytes.
  public int length() {
    return fieldLength;
  }

  /// A copy of the message in the current field.
  public byte[] field() {
    return Arrays.copyOfRange(buffer, fieldStart, fieldStart + fieldLength);
  }

  /// Reads the message in the current field without a copy. Valid until [#next] is called.
  public MessageReader message() {
    return new MessageReader(CodedInputStream.newInstance(buffer, fieldStart, fieldLength));
  }

  /// Reads the next block into the buffer, and returns its length.
  private int readBlock() throws IOException {
    ByteBuffer head = nextHead == null ? ByteBuffer.wrap(read(HEAD_BYTES)) : nextHead;
    nextHead = null;
    int length = head.getInt();
    int expected = head.getInt();
    if (length < 0 || length > MAX_BLOCK_BYTES) {
      throw new IOException("the snapshot is corrupt: invalid block length " + length);
    }
    if (length > limitBytes) {
      throw new IOException("a block of " + length + " bytes is too large for this server's heap");
    }
    if (length > buffer.length) {
      buffer = read(length); // grows as the bytes arrive, because the length may be wrong
    } else {
      requireComplete(source.readNBytes(buffer, 0, length), length);
    }
    CRC32C checksum = new CRC32C();
    checksum.update(buffer, 0, length);
    if ((int) checksum.getValue() != expected) {
      throw new IOException("the snapshot is corrupt: checksum mismatch");
    }
    return length;
  }

  private byte[] read(int length) throws IOException {
    byte[] read = source.readNBytes(length);
    requireComplete(read.length, length);
    return read;
  }

  private static void requireComplete(int read, int expected) throws EOFException {
    if (read < expected) {
      throw new EOFException("the snapshot is incomplete: unexpected end of file");
    }
  }
}
