package org.consulkv.membership.pool;

import java.util.OptionalInt;
import org.consulkv.base.text.Ascii;

/// Finds errors in base64 text and reports them with Go's messages, as Consul does.
final class Base64Error {
  private static final int QUANTUM = 4;

  private Base64Error() {}

  static String message(int at) {
    return "illegal base64 data at input byte " + at;
  }

  /// The position of the first error, as Go counts it; empty if the text is valid.
  static OptionalInt of(String text) {
    int at = 0;
    int inQuantum = 0;
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c == '=') {
        return padding(text, at, inQuantum);
      }
      if (!isDigit(c)) {
        return OptionalInt.of(at);
      }
      at++;
      inQuantum = (inQuantum + 1) % QUANTUM;
    }
    return inQuantum == 0 ? OptionalInt.empty() : OptionalInt.of(at - inQuantum);
  }

  private static OptionalInt padding(String text, int at, int inQuantum) {
    int needed = QUANTUM - inQuantum;
    if (needed > 2) {
      return OptionalInt.of(at);
    }
    for (int i = 1; i < needed; i++) {
      if (at + i == text.length()) {
        return OptionalInt.of(text.length());
      }
      if (text.charAt(at + i) != '=') {
        return OptionalInt.of(at + i);
      }
    }
    int end = at + needed;
    return end == text.length() ? OptionalInt.empty() : OptionalInt.of(end);
  }

  private static boolean isDigit(char c) {
    return Ascii.isLetterOrDigit(c) || c == '+' || c == '/';
  }
}
