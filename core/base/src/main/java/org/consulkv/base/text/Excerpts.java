package org.consulkv.base.text;

/// Shortens text for lists.
public final class Excerpts {
  private Excerpts() {}

  /// About `length` characters from a position, with an ellipsis where text was cut. Never splits a
  /// surrogate pair.
  public static String of(String text, int from, int length) {
    int start = boundary(text, from);
    int end = boundary(text, start + length);
    return (start > 0 ? "…" : "") + text.substring(start, end) + (end < text.length() ? "…" : "");
  }

  /// About `length` characters from both ends, with an ellipsis for the middle of a longer text.
  public static String ends(String text, int length) {
    return text.length() <= length
        ? text
        : of(text, 0, length / 2) + text.substring(boundary(text, text.length() - length / 2));
  }

  private static int boundary(String text, int position) {
    int at = Math.clamp(position, 0, text.length());
    return at < text.length() && Character.isLowSurrogate(text.charAt(at)) ? at + 1 : at;
  }
}
