package org.consulkv.cli.client;

import org.consulkv.base.text.Ascii;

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
  static String target(String text) {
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
    byte[] bytes = Ascii.bytes(text);
    StringBuilder encoded = new StringBuilder(bytes.length + 16);
    for (byte b : bytes) {
      if (b > 0 && isPlain((char) b, plain)) {
        encoded.append((char) b);
      } else if (b == ' ' && plusForSpace) {
        encoded.append('+');
      } else {
        encoded.append('%').append(HEX.charAt((b >> 4) & 15)).append(HEX.charAt(b & 15));
      }
    }
    return encoded.toString();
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
    return Ascii.isLetterOrDigit(c) || plain.indexOf(c) >= 0;
  }
}
