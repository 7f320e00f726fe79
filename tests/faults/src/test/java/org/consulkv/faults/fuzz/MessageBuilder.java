package org.consulkv.faults.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import org.consulkv.base.binary.Bytes;

/// Builds binary messages.
///
/// Threading: confined to one thread.
final class MessageBuilder {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /// Appends the lowest `width` bytes of the value in big-endian order.
  MessageBuilder number(long value, int width) {
    for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
      bytes.write((int) (value >> shift));
    }
    return this;
  }

  /// Appends a varint.
  MessageBuilder varint(long value) {
    long left = value;
    while ((left & ~0x7f) != 0) {
      bytes.write((int) ((left & 0x7f) | 0x80));
      left >>>= 7;
    }
    bytes.write((int) left);
    return this;
  }

  /// Appends a length-delimited protobuf field.
  MessageBuilder field(int number, Bytes content) {
    return varint(((long) number << 3) | 2).varint(content.length()).add(content);
  }

  MessageBuilder add(Bytes more) {
    bytes.writeBytes(more.shared());
    return this;
  }

  /// Appends text, one byte per character.
  MessageBuilder add(String text) {
    bytes.writeBytes(text.getBytes(ISO_8859_1));
    return this;
  }

  Bytes toBytes() {
    return Bytes.owning(bytes.toByteArray());
  }
}
