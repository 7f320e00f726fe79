package org.consulkv.state.cascade;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the JSON that an instance publishes in the notes of a check (docs/reference/rollouts.md).
///
/// What it accepts decides the replicated state, so it uses no library, whose next release could
/// accept other text. A change needs a new state version.
final class PublishedNotes {
  private static final int MAX_LENGTH = 64 << 10;

  private static final Pattern TOKEN =
      Pattern.compile("\\G\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([-+.\\w]++)|([{}\\[\\]:,]))");

  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|(.))");

  private PublishedNotes() {}

  /// Returns the texts and numbers of an object by their names, and those of its direct objects by
  /// names such as `Refused.Version`. The result is empty if the notes are no complete object.
  static Map<String, String> fields(String notes) {
    if (notes.length() > MAX_LENGTH || !notes.stripLeading().startsWith("{")) {
      return Map.of();
    }
    Map<String, String> fields = new HashMap<>();
    Deque<String> open = new ArrayDeque<>();
    String name = "";
    boolean isValue = false;
    for (Matcher token = TOKEN.matcher(notes); token.find(); ) {
      String mark = token.group(3) == null ? "" : token.group(3);
      switch (mark) {
        case "{", "[" -> open.push(open.isEmpty() ? "" : name + ".");
        case "}", "]" -> open.pop();
        case "" -> {
          String text = token.group(1) == null ? token.group(2) : unescaped(token.group(1));
          if (!isValue) {
            name = text;
          } else if (open.size() <= 2) {
            fields.put(open.peek() + name, text);
          }
        }
        default -> {}
      }
      if (open.isEmpty()) {
        return Collections.unmodifiableMap(fields);
      }
      isValue = mark.equals(":");
    }
    return Map.of();
  }

  /// Control characters other than numbered ones become spaces.
  private static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape ->
            Matcher.quoteReplacement(
                escape.group(1) != null
                    ? Character.toString(HexFormat.fromHexDigits(escape.group(1)))
                    : "bfnrt".contains(escape.group(2)) ? " " : escape.group(2)));
  }
}
