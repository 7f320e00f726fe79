package org.consulkv.protocol.http;

import java.nio.charset.StandardCharsets;

/// Percent-encoding, compatible with Go's `net/url`.
public final class PercentEncoding {
  private static final String HEX = "0123456789ABCDEF";

  private PercentEncoding() {}

  /// Encodes a path except for its slashes.
  public static String path(String text) {
    return encode(text, "-_.~$&+,/:;=@", false);
  }

  /// Encodes a key or prefix. A leading slash is removed, because no key starts with one.
  public static String key(String text) {
    return path(text.startsWith("/") ? text.substring(1) : text);
  }

  /// Encodes one segment of a path, including slashes.
  public static String segment(String text) {
    return encode(text, "-_.~$&+:=@", false);
  }

  /// Encodes what may not appear in a path with a query, and keeps the escapes that it has.
  public static String target(String text) {
    return encode(text, "-_.~$&+,/:;=@%?!'()*[]|{}^", false);
  }

  /// Encodes a name or value of a query string. Spaces become `+`.
  public static String query(String text) {
    return encode(text, "-_.~", true);
  }

  private static String encode(String text, String plain, boolean plusForSpace) {
    if (isPlain(text, plain)) {
      return text;
    }
    StringBuilder encoded = new StringBuilder(text.length() + 16);
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      int c = text.codePointAt(at);
      if (isPlain(text.charAt(at), plain)) {
        encoded.append((char) c);
      } else if (c == ' ' && plusForSpace) {
        encoded.append('+');
      } else {
        for (byte b : bytesOf(c)) {
          encoded.append('%').append(HEX.charAt((b >> 4) & 15)).append(HEX.charAt(b & 15));
        }
      }
    }
    return encoded.toString();
  }

  /// A lone surrogate from U+DC80 to U+DCFF stands for a byte of an argument that is not UTF-8.
  private static byte[] bytesOf(int codePoint) {
    return (codePoint & ~0x7f) == 0xdc80
        ? new byte[] {(byte) codePoint}
        : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8);
  }

  private static boolean isPlain(String text, String plain) {
    for (int i = 0; i < text.length(); i++) {
      if (!isPlain(text.charAt(i), plain)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isPlain(char c, String plain) {
    return (c < 0x80 && Character.isLetterOrDigit(c)) || plain.indexOf(c) >= 0;
  }
}
