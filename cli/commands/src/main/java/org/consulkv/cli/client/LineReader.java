package org.consulkv.cli.client;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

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
    var bytes = new ByteArrayOutputStream();
    for (int next = read(); next != '\n'; next = read()) {
      if (next < 0) {
        throw new EOFException();
      } else if (bytes.size() > LONGEST_LINE) {
        throw new IOException("malformed HTTP response: header line too long");
      }
      bytes.write(next);
    }
    String line = bytes.toString(StandardCharsets.UTF_8);
    return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
  }
}
