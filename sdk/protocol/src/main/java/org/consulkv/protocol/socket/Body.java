package org.consulkv.protocol.socket;

import java.io.EOFException;
import java.io.IOException;
import org.consulkv.net.BulkInputStream;

/// A response body: with a known length, in chunks, or until the connection ends. Throws
/// [EOFException] if the connection ends too early.
///
/// Threading: confined to one thread.
final class Body extends BulkInputStream {
  static final long UNTIL_END = Long.MAX_VALUE;

  private final LineReader in;
  private final boolean chunked;
  private long left;
  private boolean firstChunk = true;

  /// @param left the length, or [#UNTIL_END]; 0 for chunks
  Body(LineReader in, boolean chunked, long left) {
    this.in = in;
    this.chunked = chunked;
    this.left = left;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (left == 0 && (!chunked || !nextChunk())) {
      return -1;
    }
    int count = in.read(into, offset, (int) Math.min(length, left));
    if (count < 0) {
      if (left == UNTIL_END) {
        return -1;
      }
      throw new EOFException("unexpected EOF");
    }
    if (left != UNTIL_END) {
      left -= count;
    }
    return count;
  }

  private boolean nextChunk() throws IOException {
    if (left < 0) {
      return false;
    }
    if (!firstChunk) {
      in.line();
    }
    firstChunk = false;
    String size = in.line();
    int end = size.indexOf(';');
    try {
      left = Long.parseLong((end < 0 ? size : size.substring(0, end)).trim(), 16);
    } catch (NumberFormatException e) {
      throw new IOException("malformed chunked encoding", e);
    }
    if (left < 0) {
      throw new IOException("malformed chunked encoding");
    }
    if (left > 0) {
      return true;
    }
    for (String trailer = in.line(); !trailer.isEmpty(); trailer = in.line()) {
      // Trailers are not used.
    }
    left = -1;
    return false;
  }
}
