package org.consulkv.state.codec;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.consulkv.base.binary.Bytes;

/// Writes protobuf fields in checksummed blocks, so that damage is detected before any field of the
/// block is used. A block consists of the length and the CRC-32C of its content (4 bytes each,
/// big-endian) and the content, which is a sequence of whole fields. An empty block marks the end.
///
/// Threading: confined to one thread.
public final class BlockOutput {
  static final byte[] MAGIC = {'C', 'K', 'V', 'S', 'N', 'A', 'P', '1'};

  private static final int BLOCK_BYTES = 64 * 1024;

  private final OutputStream target;
  private final MessageWriter block = new MessageWriter();

  public BlockOutput(OutputStream target) throws IOException {
    this.target = target;
    target.write(MAGIC);
  }

  /// Adds a message.
  public void field(int number, byte[] message) throws IOException {
    block.bytes(number, Bytes.owning(message));
    writeBlockIfFull();
  }

  /// Adds a message, which is encoded directly into the block.
  public <T> void field(int number, MessageCodec<T> codec, T message) throws IOException {
    int start = block.begin(number);
    codec.write(message, block);
    block.end(start);
    writeBlockIfFull();
  }

  private void writeBlockIfFull() throws IOException {
    if (block.length() >= BLOCK_BYTES) {
      writeBlock();
    }
  }

  /// Writes the remaining fields and the end marker. Does not close the target.
  public void finish() throws IOException {
    if (block.length() > 0) {
      writeBlock();
    }
    writeBlock();
    target.flush();
  }

  private void writeBlock() throws IOException {

    CRC32C checksum = new CRC32C();
    block.update(checksum);
    target.write(
        ByteBuffer.allocate(8).putInt(block.length()).putInt((int) checksum.getValue()).array());
    block.drainTo(target);
  }
}
