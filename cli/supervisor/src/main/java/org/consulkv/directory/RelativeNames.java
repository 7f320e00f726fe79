package org.consulkv.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.Optional;

/// Rules for names such as `db/host`, which are both a path in a directory and the rest of a key
/// after a prefix.
public final class RelativeNames {
  private RelativeNames() {}

  /// Returns why a name could be resolved to another one, as a path or in a URL; empty if it
  /// cannot.
  public static Optional<String> problem(String name) {
    for (String part : name.split("/", -1)) {
      if (part.isEmpty()) {
        return Optional.of("has an empty part");
      }
      if (part.equals(".") || part.equals("..")) {
        return Optional.of("has the part \"" + part + "\"");
      }
    }
    if (name.chars().anyMatch(Character::isISOControl)) {
      return Optional.of("has a control character");
    }
    return isUnicode(name) ? Optional.empty() : Optional.of("is not valid Unicode");
  }

  /// Returns the name of a value in a file as a part of a key: unchanged if it has no [#problem].
  public static String ofValue(String name) {
    return switch (name) {
      case "" -> "%";
      case ".", ".." -> name.replace(".", "%2E");
      default -> problem(name).isEmpty() ? name : escape(name);
    };
  }

  /// Percent-encodes slashes, control characters and the percent sign.
  public static String escape(String name) {
    var escaped = new StringBuilder();
    name.codePoints()
        .forEach(c -> {
          if (c == '/' || c == '%' || Character.isISOControl(c)) {
            escaped.append(
                HexFormat.of()
                    .withPrefix("%")
                    .withUpperCase()
                    .formatHex(Character.toString(c).getBytes(UTF_8)));
          } else {
            escaped.appendCodePoint(c);
          }
        });
    return escaped.toString();
  }

  public static boolean isUnicode(String text) {
    return UTF_8.newEncoder().canEncode(text);
  }
}
