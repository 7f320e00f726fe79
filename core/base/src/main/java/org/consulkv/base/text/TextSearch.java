package org.consulkv.base.text;

/// Finds a text in others in time that is linear in their length. `String.indexOf` needs the
/// product of both lengths for repetitive texts, which callers of the API can choose.
///
/// @see "Knuth, Morris, Pratt: Fast pattern matching in strings (1977)"
public record TextSearch(String wanted) {
  /// Up to this length, `String.indexOf` is faster.
  private static final int SHORT = 32;

  /// The position of the first occurrence; -1 if there is none.
  public int indexIn(String text) {
    if (wanted.length() <= SHORT || wanted.length() > text.length()) {
      return text.indexOf(wanted);
    }
    // For each prefix of the wanted text, the length of its longest proper prefix that ends it.
    int[] borders = new int[wanted.length()];
    for (int i = 1; i < borders.length; i++) {
      borders[i] = extend(borders, borders[i - 1], wanted.charAt(i));
    }
    int matched = 0;
    for (int i = 0; i < text.length(); i++) {
      matched = extend(borders, matched, text.charAt(i));
      if (matched == wanted.length()) {
        return i + 1 - matched;
      }
    }
    return -1;
  }

  private int extend(int[] borders, int matched, char next) {
    int length = matched;
    while (length > 0 && wanted.charAt(length) != next) {
      length = borders[length - 1];
    }
    return wanted.charAt(length) == next ? length + 1 : 0;
  }
}
