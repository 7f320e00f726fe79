package org.consulkv.cli.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// A buffered reader for the lines of a response's head and the bytes of its body.
///
/// Threading: confined to one thread.
final class LineReader {
  private static final int LONGEST_LINE = 64 * 1024;

  private final Connection in;
  private final byte[] buffer = new byte[16 * 1024];
  private int next;
  private int end;

  LineReader(Connection in) {
    this.in = in;
  }

  /// Returns the next line without its line break.
  String line() throws IOException {
    StringBuilder line = null;
    while (true) {
      for (int i = next; i < end; i++) {
        if (buffer[i] == '\n') {
          int stop = i > next && buffer[i - 1] == '\r' ? i - 1 : i;
          String part = text(next, stop);
          next = i + 1;
          return line == null ? part : withoutReturn(line.append(part));
        }
      }
      line = line == null ? new StringBuilder() : line;
      line.append(text(next, end));
      next = end;
      if (line.length() > LONGEST_LINE) {
        throw new IOException("malformed HTTP response: header line too long");
      }
      if (!fill()) {
        throw new EOFException();
      }
    }
  }

  private static String withoutReturn(StringBuilder line) {
    int length = line.length();
    return length > 0 && line.charAt(length - 1) == '\r'
        ? line.substring(0, length - 1)
        : line.toString();
  }

  private String text(int from, int to) {
    return new String(buffer, from, to - from, StandardCharsets.UTF_8);
  }

  private boolean fill() throws IOException {
    next = 0;
    int count = in.read(buffer, 0, buffer.length);
    end = Math.max(count, 0);
    return count > 0;
  }

  /// Reads some bytes. Returns -1 at the end.
  int read(byte[] into, int offset, int length) throws IOException {
    if (next == end) {
      if (length >= buffer.length) {
        return in.read(into, offset, length);
      }
      if (!fill()) {
        return -1;
      }
    }
    int count = Math.min(length, end - next);
    System.arraycopy(buffer, next, into, offset, count);
    next += count;
    return count;
  }
}
