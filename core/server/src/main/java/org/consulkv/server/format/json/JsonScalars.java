package org.consulkv.server.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoBase64;
import org.consulkv.base.text.GoDuration;
import org.consulkv.hcl.SyntaxException;
import org.jspecify.annotations.Nullable;

/// Converts JSON strings and numbers to other types, as Consul does.
final class JsonScalars {
  /// Go clients send this for a time that is not set.
  private static final Instant ZERO_TIME = Instant.ofEpochSecond(-62_135_596_800L);

  private JsonScalars() {}

  /// Replaces each unpaired surrogate by U+FFFD, as UTF-8 cannot encode it.
  static String text(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return text.codePoints()
            .map(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE ? 0xFFFD : c)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
      }
    }
    return text;
  }

  /// Decodes base64 with padding; line breaks are ignored.
  static Bytes base64(String text) throws JsonDecodeException {
    GoBase64 decoded = GoBase64.decode(text.getBytes(UTF_8));
    if (!decoded.error().isEmpty()) {
      throw new JsonDecodeException(decoded.error());
    }
    return decoded.bytes();
  }

  /// A duration in Go's notation, or a number of nanoseconds; null for null. An empty string is
  /// refused: it is usually an unset variable, and would mean "never" for a lifetime.
  static @Nullable Duration duration(@Nullable Object value) throws JsonDecodeException {
    if (value instanceof Number number) {
      return Duration.ofNanos((long) number.doubleValue());
    }
    if (value == null) {
      return null;
    }
    try {
      return GoDuration.parse(value.toString());
    } catch (IllegalArgumentException e) {
      throw new JsonDecodeException(String.valueOf(e.getMessage()));
    }
  }

  /// A time in the format of RFC 3339; null for Go's zero time.
  static @Nullable Instant time(String name, String text) throws JsonDecodeException {
    try {
      Instant time = OffsetDateTime.parse(text).toInstant();
      return time.equals(ZERO_TIME) ? null : time;
    } catch (DateTimeException e) {
      throw new JsonDecodeException(name + " is not a time like 2006-01-02T15:04:05Z: " + text);
    }
  }

  /// The canonical text of an object with any content.
  static String document(String name, String json) throws JsonDecodeException {
    try {
      return JsonDocument.parse(json);
    } catch (SyntaxException e) {
      throw new JsonDecodeException(name + ": " + e.getMessage());
    }
  }
}
