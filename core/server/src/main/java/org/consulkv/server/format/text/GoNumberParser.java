package org.consulkv.server.format.text;

import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Parses numbers in request parameters. It accepts what Consul accepts, and errors name the
/// parameter and its valid values.
public final class GoNumberParser {
  private static final String UNSIGNED = "a whole number from 0 to 18446744073709551615";
  private static final String INTEGER = "a whole number from -2147483648 to 2147483647";

  private GoNumberParser() {}

  /// Parses an unsigned 64-bit number.
  ///
  /// @throws ApiException if the text is not one
  public static long unsigned(String name, String text) {
    if (!isDecimal(text)) {
      throw refused(name, text, UNSIGNED);
    }
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw refused(name, text, UNSIGNED);
    }
  }

  /// Parses a 32-bit number with an optional sign.
  ///
  /// @throws ApiException if the text is not one
  public static int integer(String name, String text) {
    boolean signed = text.startsWith("-") || text.startsWith("+");
    if (!isDecimal(signed ? text.substring(1) : text)) {
      throw refused(name, text, INTEGER);
    }
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw refused(name, text, INTEGER);
    }
  }

  /// Whether the text is an unsigned 64-bit number.
  public static boolean isUnsigned(String text) {
    if (!isDecimal(text)) {
      return false;
    }
    try {
      Long.parseUnsignedLong(text);
      return true;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  /// @throws ApiException if Go's `ParseBool` does not accept the text
  public static boolean bool(String name, String text) {
    return switch (text) {
      case "1", "t", "T", "TRUE", "true", "True" -> true;
      case "0", "f", "F", "FALSE", "false", "False" -> false;
      default -> throw refused(name, text, "true or false");
    };
  }

  private static boolean isDecimal(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return !text.isEmpty();
  }

  private static ApiException refused(String name, String text, String valid) {
    return new ApiException(
        ErrorKind.REFUSED, "Invalid " + name + " " + Quoting.go(text) + ": must be " + valid);
  }
}
