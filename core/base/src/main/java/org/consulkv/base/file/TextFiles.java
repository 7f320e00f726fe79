package org.consulkv.base.file;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/// Decodes the texts that users write: UTF-8, or the encoding that a byte order mark names. An
/// invalid byte is an [InvalidTextException]. Values of keys are bytes, and do not come here.
public final class TextFiles {
  private TextFiles() {}

  /// Reads a file or, as [Pipes#read] does, a pipe.
  public static String read(Path file) throws IOException {
    return decode(Pipes.read(file), file.toString());
  }

  /// @param origin names the content in an error
  public static String decode(byte[] content, String origin) throws IOException {
    var parts = new Parts(new ByteArrayInputStream(content), origin);
    var text = new StringBuilder(content.length);
    for (String part = parts.next(); !part.isEmpty(); part = parts.next()) {
      text.append(part);
    }
    return text.toString();
  }

  /// Returns a text that may be larger than the memory as UTF-8 without a byte order mark. Closing
  /// the result has no effect.
  public static InputStream asUtf8(InputStream content, String origin) {
    var parts = new Parts(content, origin);
    return new InputStream() {
      private InputStream part = nullInputStream();

      @Override
      public int read() throws IOException {
        return current().read();
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        return current().read(into, offset, length);
      }

      private InputStream current() throws IOException {
        if (part.available() == 0) {
          part = new ByteArrayInputStream(parts.next().getBytes(UTF_8));
        }
        return part;
      }
    };
  }

  /// Whether the content starts with a byte order mark, which the JDK's readers do not know.
  public static boolean hasByteOrderMark(byte[] content) {
    return Stream.of(UTF_8, UTF_16BE, UTF_16LE, UTF_32BE)
        .map("\uFEFF"::getBytes)
        .anyMatch(mark -> Arrays.equals(mark, Arrays.copyOf(content, mark.length)));
  }

  /// Counts the lines of what the library decodes, because its errors have no position.
  ///
  /// Threading: confined to one thread.
  private static final class Parts {
    private final char[] buffer = new char[4096];
    private final YamlUnicodeReader reader;
    private final String origin;
    private int line = 1;

    Parts(InputStream content, String origin) {
      this.reader = new YamlUnicodeReader(content);
      this.origin = origin;
    }

    /// Returns whole code points; none at the end.
    String next() throws IOException {
      Arrays.fill(buffer, '\0');
      try {
        int length = Math.max(0, reader.read(buffer));
        line += lineBreaks();
        return new String(buffer, 0, length);
      } catch (CharacterCodingException e) { // the buffer has the text before the invalid byte
        throw new InvalidTextException(origin, line + lineBreaks(), reader.getEncoding(), e);
      }
    }

    private int lineBreaks() {
      int count = 0;
      for (char c : buffer) {
        count += c == '\n' ? 1 : 0;
      }
      return count;
    }
  }
}
