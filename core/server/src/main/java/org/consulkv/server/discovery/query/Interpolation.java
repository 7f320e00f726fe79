package org.consulkv.server.discovery.query;

import java.util.List;
import java.util.function.UnaryOperator;
import org.consulkv.state.query.PreparedQuery;

/// Replaces `${name.full}`, `${name.prefix}`, `${name.suffix}`, `${match(N)}` and
/// `${agent.segment}` in a template's fields; `$${` stands for `${`.
///
/// @see "HTTP API, prepared queries, field Template"
final class Interpolation implements UnaryOperator<String> {
  /// Placeholders can repeat the name any number of times, so their values are limited together.
  private static final int MAX_INSERTED_CHARS = 65_536;

  /// An unknown or malformed placeholder, or too many of them.
  static final class Malformed extends RuntimeException {
    Malformed(String message) {
      super(message);
    }
  }

  private final String prefix;
  private final String full;
  private final List<String> groups;
  private int insertedChars;

  /// @param name the name by which the query is executed
  /// @param groups those of the template's regular expression in the name
  Interpolation(PreparedQuery query, String name, List<String> groups) {
    prefix = query.name();
    full = name;
    this.groups = groups;
  }

  @Override
  public String apply(String text) {
    StringBuilder out = new StringBuilder();
    int at = 0;
    for (int open = text.indexOf("${"); open >= 0; open = text.indexOf("${", at)) {
      if (open > at && text.charAt(open - 1) == '$') {
        out.append(text, at, open - 1).append("${");
        at = open + 2;
        continue;
      }
      int close = text.indexOf('}', open);
      if (close < 0) {
        throw new Malformed("expected closing } after " + open);
      }
      String value = value(text.substring(open + 2, close).strip());
      insertedChars += value.length();
      if (insertedChars > MAX_INSERTED_CHARS) {
        throw new Malformed(
            "its variables expand to more than " + MAX_INSERTED_CHARS + " characters");
      }
      out.append(text, at, open).append(value);
      at = close + 1;
    }
    return out.append(text, at, text.length()).toString();
  }

  private String value(String expression) {
    return switch (expression) {
      case "name.full" -> full;
      case "name.prefix" -> prefix;
      case "name.suffix" -> full.substring(Math.min(prefix.length(), full.length()));
      case "agent.segment" -> "";
      default -> group(expression);
    };
  }

  private String group(String expression) {
    if (!expression.startsWith("match(") || !expression.endsWith(")")) {
      throw new Malformed("unknown variable accessed: " + expression);
    }
    String number = expression.substring("match(".length(), expression.length() - 1).strip();
    if (number.isEmpty() || number.length() > 4 || !number.chars().allMatch(Character::isDigit)) {
      throw new Malformed("match takes the number of a group, not " + number);
    }
    int group = Integer.parseInt(number);
    return group < groups.size() ? groups.get(group) : "";
  }
}
