package org.consulkv.state.session;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;

/// The id of a session.
public record SessionId(UUID value) implements Comparable<SessionId> {

  /// Consul's error message for text that is not an id.
  public static final String MALFORMED =
      "failed session lookup: index error: UUID must be 36 characters";

  /// Parses 36 characters, of which 32 are hexadecimal digits in either case and 4 are hyphens at
  /// any position. Empty for any other text.
  public static Optional<SessionId> parse(String text) {
    String digits = text.replace("-", "");
    if (text.length() != 36 || digits.length() != 32) {
      return Optional.empty();
    }
    for (int i = 0; i < 32; i++) {
      if (!HexFormat.isHexDigit(digits.charAt(i))) {
        return Optional.empty();
      }
    }
    return Optional.of(
        new SessionId(
            new UUID(
                Long.parseUnsignedLong(digits, 0, 16, 16),
                Long.parseUnsignedLong(digits, 16, 32, 16))));
  }

  /// The id as 16 bytes.
  public Bytes encoded() {
    return Bytes.owning(
        ByteBuffer.allocate(16)
            .putLong(value.getMostSignificantBits())
            .putLong(value.getLeastSignificantBits())
            .array());
  }

  /// The id in lower case, as Consul writes it.
  public String text() {
    return value.toString();
  }

  @Override
  public String toString() {
    return text();
  }

  @Override
  public int compareTo(SessionId other) {
    return OrderedKey.compare(this, other);
  }
}
