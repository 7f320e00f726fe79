package org.consulkv.base.text;

import java.io.ByteArrayOutputStream;
import java.util.Base64;
import org.consulkv.base.binary.Bytes;

/// Decodes Base64. For invalid input, it returns the bytes before the error and the error in Go's
/// wording.
///
/// @param error empty for valid input
public record GoBase64(Bytes bytes, String error) {
  private GoBase64(byte[] bytes, String error) {
    this(Bytes.owning(bytes), error);
  }

  /// Decodes a text and ignores line breaks.
  public static GoBase64 decode(byte[] text) {
    if (text.length % 4 != 0) { // the JDK would accept missing padding
      return decodeByCharacter(text);
    }
    try {
      return new GoBase64(Base64.getDecoder().decode(text), "");
    } catch (IllegalArgumentException _) {
      return decodeByCharacter(text);
    }
  }

  /// Is several times slower than the JDK, but skips line breaks and locates an error.
  private static GoBase64 decodeByCharacter(byte[] text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length);
    int bits = 0;
    int digits = 0;
    int padding = 0;
    for (int i = 0; i < text.length; i++) {
      int c = text[i];
      if (c == '\n' || c == '\r') {
        continue;
      }
      int digit = digit(c);
      boolean pad = c == '=' && digits % 4 >= 2 && padding < 4 - digits % 4;
      if (pad) {
        padding++;
        continue;
      }
      if (digit < 0 || padding > 0) {
        return new GoBase64(out.toByteArray(), "illegal base64 data at input byte " + i);
      }
      bits = bits << 6 | digit;
      digits++;
      if (digits % 4 == 0) {
        out.write(bits >> 16);
        out.write(bits >> 8);
        out.write(bits);
      }
    }
    return finish(out, bits, digits % 4, padding, text.length);
  }

  private static GoBase64 finish(
      ByteArrayOutputStream out, int bits, int left, int padding, int length) {
    if (left > 0 && left + padding != 4) {
      return new GoBase64(
          out.toByteArray(),
          "illegal base64 data at input byte " + (padding == 0 ? length - left : length));
    }
    if (left == 2) {
      out.write(bits >> 4);
    } else if (left == 3) {
      out.write(bits >> 10);
      out.write(bits >> 2);
    }
    return new GoBase64(out.toByteArray(), "");
  }

  private static int digit(int c) {
    if (c >= 'A' && c <= 'Z') {
      return c - 'A';
    }
    if (c >= 'a' && c <= 'z') {
      return c - 'a' + 26;
    }
    if (c >= '0' && c <= '9') {
      return c - '0' + 52;
    }
    return c == '+' ? 62 : c == '/' ? 63 : -1;
  }
}
