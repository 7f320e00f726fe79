package org.consulkv.limits.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/// Reads the characters, escape sequences and names of a regular expression.
///
/// Threading: confined to one thread.
final class RegexScanner {
  static final String INVALID_RANGE = "invalid character class range";

  private static final Set<String> POSIX_CLASSES =
      Set.of(
          "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct",
          "space", "upper", "word", "xdigit");

  private final String text;
  private final int lastPosixEnd;
  private int at;

  RegexScanner(String text) {
    this.text = text;
    lastPosixEnd = text.lastIndexOf(":]");
  }

  static boolean isAlphanumeric(int c) {
    return c < 0x80 && Character.isLetterOrDigit(c);
  }

  int position() {
    return at;
  }

  void rewind(int position) {
    at = position;
  }

  boolean hasMore() {
    return at < text.length();
  }

  boolean isAt(String expected) {
    return text.startsWith(expected, at);
  }

  /// Consumes the text if it comes next.
  boolean skip(String expected) {
    boolean found = isAt(expected);
    at += found ? expected.length() : 0;
    return found;
  }

  /// Returns the next code point, or -1 at the end.
  int next() {
    if (!hasMore()) {
      return -1;
    }
    int c = text.codePointAt(at);
    at += Character.charCount(c);
    return c;
  }

  /// Reads characters as long as they are accepted.
  String take(IntPredicate accepted) {
    return take(accepted, Integer.MAX_VALUE);
  }

  private String take(IntPredicate accepted, int most) {
    int start = at;
    while (hasMore() && at - start < most && accepted.test(text.charAt(at))) {
      at++;
    }
    return text.substring(start, at);
  }

  String name() {
    return take(c -> c == '_' || isAlphanumeric(c));
  }

  /// Reads a backslash and one of these letters, if they come next.
  Optional<String> escaped(String letters) {
    if (!isAt("\\") || at + 1 == text.length() || letters.indexOf(text.charAt(at + 1)) < 0) {
      return Optional.empty();
    }
    at += 2;
    return Optional.of(text.substring(at - 2, at));
  }

  /// Reads a character, which may be escaped.
  int character() {
    int start = at;
    if (!skip("\\")) {
      return next();
    } else if (!hasMore()) {
      throw new Regex.Invalid("trailing backslash at end of expression");
    }
    int c = escapedCharacter();
    if (c < 0) {
      throw invalid("invalid escape sequence", start);
    }
    return c;
  }

  private int escapedCharacter() {
    String octal = take(c -> c >= '0' && c <= '7', 3);
    if (!octal.isEmpty()) {
      // Any other single digit would be a back reference.
      return octal.length() > 1 || octal.equals("0") ? Integer.parseInt(octal, 8) : -1;
    }
    int c = next();
    return switch (c) {
      case 'a' -> 7;
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'v' -> 11;
      case 'x' -> hexadecimal();
      default -> isAlphanumeric(c) ? -1 : c;
    };
  }

  private int hexadecimal() {
    if (!skip("{")) {
      String digits = take(HexFormat::isHexDigit, 2);
      return digits.length() == 2 ? HexFormat.fromHexDigits(digits) : -1;
    }
    boolean empty = isAt("}");
    String _ = take(c -> c == '0');
    int value = HexFormat.fromHexDigits(take(HexFormat::isHexDigit, 6));
    return skip("}") && !empty && value <= Character.MAX_CODE_POINT ? value : -1;
  }

  /// Reads a class such as `[:alpha:]`, if one comes next.
  Optional<String> posixClass() {
    int start = at;
    if (at + 2 > lastPosixEnd || !skip("[:")) {
      return Optional.empty();
    }
    String sign = skip("^") ? "^" : "";
    String name = name();
    if (!skip(":]") || !POSIX_CLASSES.contains(name)) {
      throw invalid(INVALID_RANGE, start);
    }
    return Optional.of("[:" + sign + name + ":]");
  }

  /// Reads a class such as `\pL` or `\p{^Greek}`, if one comes next.
  Optional<String> unicodeClass() {
    int start = at;
    boolean negated = skip("\\P");
    if (!negated && !skip("\\p")) {
      return Optional.empty();
    }
    boolean braces = skip("{");
    negated ^= braces && skip("^");
    String name = braces ? name() : take(RegexScanner::isAlphanumeric, 1);
    String printed = (negated ? "\\P{" : "\\p{") + name + "}";
    if ((braces && !skip("}")) || !isKnown(printed)) {
      throw invalid(INVALID_RANGE, start);
    }
    return Optional.of(printed);
  }

  /// The library offers no other way to look up one of its tables.
  private static boolean isKnown(String unicodeClass) {
    try {
      Pattern _ = Pattern.compile(unicodeClass);
      return true;
    } catch (PatternSyntaxException _) {
      return false;
    }
  }

  /// Returns an error that quotes what was read since a position.
  Regex.Invalid invalid(String reason, int start) {
    return new Regex.Invalid(reason + ": `" + text.substring(start, at) + "`");
  }
}
