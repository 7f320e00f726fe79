package org.consulkv.net;

/// Changes and ignores the case of protocol words: headers, fields, keywords and UUIDs. Only the
/// letters A to Z have a case here. For names, use `FoldedName`.
public final class Ascii {
  private static final int CASE_DISTANCE = 'a' - 'A';

  private Ascii() {}

  public static String lower(String word) {
    return shift(word, 'A', 'Z', CASE_DISTANCE);
  }

  public static char lower(char letter) {
    return letter >= 'A' && letter <= 'Z' ? (char) (letter + CASE_DISTANCE) : letter;
  }

  public static String upper(String word) {
    return shift(word, 'a', 'z', -CASE_DISTANCE);
  }

  public static boolean isLetterOrDigit(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }

  /// Whether two words differ at most in case.
  public static boolean same(String one, String other) {
    return one.length() == other.length() && (one.equals(other) || startsWith(one, other));
  }

  /// Whether a text starts with a word in any case.
  public static boolean startsWith(String text, String word) {
    if (text.length() < word.length()) {
      return false;
    }
    for (int i = 0; i < word.length(); i++) {
      if (lower(text.charAt(i)) != lower(word.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static String shift(String word, char first, char last, int distance) {
    char[] shifted = null;
    for (int i = 0; i < word.length(); i++) {
      char letter = word.charAt(i);
      if (letter >= first && letter <= last) {
        shifted = shifted == null ? word.toCharArray() : shifted;
        shifted[i] = (char) (letter + distance);
      }
    }
    return shifted == null ? word : new String(shifted);
  }

  public static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0x7f) {
        return false;
      }
    }
    return true;
  }
}
