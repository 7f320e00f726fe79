package org.consulkv.base.text;

import java.util.regex.Pattern;

/// Keeps credentials out of logs.
public final class Redaction {
  public static final String HIDDEN = "<hidden>";

  private static final Pattern ID =
      Pattern.compile("(\\p{XDigit}{8}-)(\\p{XDigit}{4}-){3}\\p{XDigit}{12}");

  private Redaction() {}

  /// The ID of a token, a session or a prepared query can act as a credential. This keeps the first
  /// group of each UUID, which is enough to recognize it.
  public static String withoutIds(String text) {
    return ID.matcher(text).replaceAll("$1" + HIDDEN);
  }
}
