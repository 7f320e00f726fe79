package org.consulkv.cli.flag;

/// Parses and formats numbers, booleans and quoted strings like Go.
public final class GoValues {
  private GoValues() {}

  /// Whether Go's `strconv.ParseBool` returns true.
  public static boolean isTrue(String text) {
    return switch (text) {
      case "1", "t", "T", "TRUE", "true", "True" -> true;
      default -> false;
    };
  }

  /// Whether Go's `strconv.ParseBool` accepts the text.
  public static boolean isBoolean(String text) {
    return switch (text) {
      case "0", "f", "F", "FALSE", "false", "False" -> true;
      default -> isTrue(text);
    };
  }

  /// Returns the error for an invalid number, or an empty string if it is valid. Numbers are
  /// decimal or have one of the prefixes 0x, 0o, 0b and 0.
  static String numberError(String text, boolean unsigned) {
    try {
      parseNumber(text, unsigned);
      return "";
    } catch (NumberFormatException e) {
      return text.matches("-?[0-9]+") ? "value out of range" : "parse error";
    }
  }

  /// Parses a 64-bit number.
  public static long parseNumber(String text, boolean unsigned) {
    boolean negative = text.startsWith("-");
    boolean signed = negative || text.startsWith("+");
    String digits = signed ? text.substring(1) : text;
    if (digits.startsWith("-") || digits.startsWith("+") || (unsigned && signed)) {
      throw new NumberFormatException(text);
    }
    int radix = radix(digits);
    String bare =
        radix == 10
            ? digits
            : digits.substring(digits.length() > 1 && isLetter(digits.charAt(1)) ? 2 : 1);
    if (unsigned) {
      return Long.parseUnsignedLong(bare, radix);
    }
    return Long.parseLong(negative ? "-" + bare : bare, radix);
  }

  private static int radix(String digits) {
    if (digits.length() < 2 || digits.charAt(0) != '0') {
      return 10;
    }
    return switch (digits.charAt(1)) {
      case 'x', 'X' -> 16;
      case 'b', 'B' -> 2;
      default -> 8;
    };
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }
}
