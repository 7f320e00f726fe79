package org.consulkv.protocol.socket;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.consulkv.net.Ascii;

/// A buffered reader for the lines of a response's head and the bytes of its body.
///
/// Threading: confined to one thread.
final class LineReader extends BufferedInputStream {
  private static final int LONGEST_LINE = 64 * 1024;

  LineReader(InputStream in) {
    super(in, 16 * 1024);
  }

  /// The number of bytes that have been received but not read.
  int buffered() {
    return count - pos;
  }

  /// Returns the next line without its line break.
  String line() throws IOException {
    String start = "";
    while (start.length() <= LONGEST_LINE) {
      if (read() < 0) { // fills the buffer
        throw new EOFException();
      }
      byte[] bytes = Objects.requireNonNull(buf);
      int from = --pos;
      int end = from;
      while (end < count && bytes[end] != '\n') {
        end++;
      }
      pos = Math.min(end + 1, count);
      // One character for each byte, because the end of the buffer can split one of UTF-8.
      String part = new String(bytes, from, end - from, StandardCharsets.ISO_8859_1);
      start = start.isEmpty() ? part : start + part;
      if (end < count) {
        String line = start.endsWith("\r") ? start.substring(0, start.length() - 1) : start;
        return Ascii.isAscii(line)
            ? line
            : new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
      }
    }
    throw new IOException("malformed HTTP response: header line too long");
  }
}
