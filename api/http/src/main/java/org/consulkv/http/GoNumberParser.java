package org.consulkv.http;

import org.consulkv.base.text.Quoting;
import org.consulkv.server.ApiException;
import org.consulkv.server.ErrorKind;

/// Parses numbers in request parameters. Errors have the text of Go's `strconv` package, as Consul
/// returns them.
public final class GoNumberParser {
  private GoNumberParser() {}

  /// Parses an unsigned 64-bit number.
  ///
  /// @throws ApiException if the text is not one
  public static long unsigned(String text) {
    if (!isDecimal(text)) {
      throw refused("ParseUint", text, "invalid syntax");
    }
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw refused("ParseUint", text, "value out of range");
    }
  }

  /// Parses a 32-bit number with an optional sign.
  ///
  /// @throws ApiException if the text is not one
  public static int integer(String text) {
    boolean signed = text.startsWith("-") || text.startsWith("+");
    if (!isDecimal(signed ? text.substring(1) : text)) {
      throw refused("Atoi", text, "invalid syntax");
    }
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw refused("Atoi", text, "value out of range");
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
  public static boolean bool(String text) {
    return switch (text) {
      case "1", "t", "T", "TRUE", "true", "True" -> true;
      case "0", "f", "F", "FALSE", "false", "False" -> false;
      default -> throw refused("ParseBool", text, "invalid syntax");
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

  private static ApiException refused(String function, String text, String problem) {
    return new ApiException(
        ErrorKind.REFUSED,
        "strconv." + function + ": parsing " + Quoting.go(text) + ": " + problem);
  }
}
