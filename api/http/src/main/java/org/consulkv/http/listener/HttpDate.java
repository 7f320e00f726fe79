package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/// The header line `Date`, formatted once a second.
///
/// Threading: thread-safe; two threads may format the same line at the same time.
final class HttpDate {
  private static final class Line {
    private final long second;
    private final byte[] bytes;

    Line(long second, byte[] bytes) {
      this.second = second;
      this.bytes = bytes;
    }
  }

  private static volatile Line last = new Line(0, new byte[0]);

  private HttpDate() {}

  static byte[] line() {
    long second = System.currentTimeMillis() / 1000;
    Line line = last;
    if (line.second != second) {
      // This formatter needs no locale data, but writes days before the tenth with one digit.
      var date =
          new StringBuilder(
              DateTimeFormatter.RFC_1123_DATE_TIME.format(
                  Instant.ofEpochSecond(second).atOffset(ZoneOffset.UTC)));
      if (date.charAt("Mon, 1".length()) == ' ') {
        date.insert("Mon, ".length(), '0');
      }
      String text = "Date: " + date + "\r\n";
      line = new Line(second, text.getBytes(ISO_8859_1));
      last = line;
    }
    return line.bytes;
  }
}
