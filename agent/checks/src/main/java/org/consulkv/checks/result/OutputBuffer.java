package org.consulkv.checks.result;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Keeps the last bytes of a probe's output and counts all of them.
///
/// Threading: confined to the thread or event loop that reads the output.
public final class OutputBuffer {
  private static final int FIRST_BYTES = 256;

  private final int limit;
  private byte[] ring; // wraps around only after it has grown to the limit
  private long written;

  /// @param limitBytes how many bytes to keep, at least one
  public OutputBuffer(int limitBytes) {
    limit = Math.max(1, limitBytes);
    ring = new byte[Math.min(limit, FIRST_BYTES)];
  }

  public void write(ByteBuf part) {
    byte[] bytes = new byte[part.readableBytes()];
    part.getBytes(part.readerIndex(), bytes);
    write(bytes, 0, bytes.length);
  }

  public void write(byte[] bytes, int offset, int length) {
    grow(written + length);
    int skipped = Math.max(0, length - ring.length);
    written += skipped;
    int from = offset + skipped;
    int left = length - skipped;
    while (left > 0) {
      int at = (int) (written % ring.length);
      int part = Math.min(left, ring.length - at);
      System.arraycopy(bytes, from, ring, at, part);
      from += part;
      left -= part;
      written += part;
    }
  }

  private void grow(long needed) {
    if (needed > ring.length && ring.length < limit) {
      ring = Arrays.copyOf(ring, (int) Math.min(limit, Math.max(needed, 2L * ring.length)));
    }
  }

  /// The bytes that were kept.
  public String text() {
    if (written <= ring.length) {
      return new String(ring, 0, (int) written, StandardCharsets.UTF_8);
    }
    int start = (int) (written % ring.length);
    byte[] inOrder = new byte[ring.length];
    System.arraycopy(ring, start, inOrder, 0, ring.length - start);
    System.arraycopy(ring, 0, inOrder, ring.length - start, start);
    return new String(inOrder, StandardCharsets.UTF_8);
  }

  /// The bytes that were kept, after a line with the total number if that is larger.
  public String textWithCount() {
    if (written <= ring.length) {
      return text();
    }
    return "Captured " + ring.length + " of " + written + " bytes\n...\n" + text();
  }
}
