package org.consulkv.faults.bounds;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import tools.jackson.databind.node.StringNode;

/// Builds a text or a JSON value of any size.
///
/// @param ofSize gets the approximate size in bytes
record Shape(String name, IntFunction<String> ofSize) {
  /// With this many bytes for each JSON value, the largest body has just fewer values than allowed.
  private static final int BYTES_PER_VALUE = 65;

  /// Texts that are expensive for names, paths, numbers, durations, expressions and templates.
  static final List<Shape> TEXTS =
      List.of(
          repeated("a"),
          repeated("1"),
          repeated("a/"),
          repeated("a."),
          repeated("1s"),
          repeated("(a|"),
          repeated("${name.full}"),
          repeated("\u0130"),
          new Shape("a…b", size -> "a".repeat(size) + "b"));

  /// Texts in the language of ACL rules.
  static final List<Shape> RULES =
      List.of(
          repeated("a{"),
          repeated("a{}"),
          new Shape("number", size -> "a=" + "1".repeat(size) + "f"),
          joined("", "key \"%\"{policy=\"read\"}", "\n", ""),
          joined("", "service_prefix \"%\"{policy=\"read\"}", "\n", ""),
          joined("{", "\"%\":1", ",", "}"),
          joined(
              "{\"key\":{\"" + "a".repeat(49_000) + "\":[", "{\"policy\":\"read\"}", ",", "]}}"));

  /// JSON values for a field that accepts anything.
  static final List<Shape> DOCUMENTS =
      List.of(
          list("{}"),
          list("1e308"),
          list("9".repeat(999)),
          list("[".repeat(90) + "]".repeat(90)),
          object("{}"),
          new Shape("nested lists", size -> "[".repeat(size / 2) + "]".repeat(size / 2)),
          new Shape("nested objects", size -> nested(size / 6)),
          new Shape("long names", size -> longNames(size)),
          new Shape("too many values", size -> "[" + "{},".repeat(size / 3) + "{}]"));

  /// Filters that compare this field.
  static List<Shape> filters(String field) {
    return List.of(
        repeated("("),
        repeated("not "),
        new Shape("comparisons", size -> or(field + "==x", size, 100)),
        new Shape("expressions", size -> or(field + " matches `(.?){9}x`", size, 4000)),
        new Shape("expression", size -> field + " matches `" + "(.?)".repeat(size / 600) + "x`"),
        new Shape("anchors", size -> field + " matches `" + "\\b".repeat(size / 64) + "x`"),
        new Shape("substring", size -> field + " contains " + "a".repeat(size) + "b"),
        new Shape("selector", size -> field + ".a".repeat(size / 2) + "==x"),
        new Shape("escapes", size -> field + "==\"" + "\\n".repeat(size / 4) + "\""));
  }

  private static String or(String comparison, int size, int bytesPerComparison) {
    return (comparison + " or ").repeat(size / bytesPerComparison) + comparison;
  }

  private static String nested(int depth) {
    return "{\"a\":".repeat(depth) + "1" + "}".repeat(depth);
  }

  private static String longNames(int size) {
    return object("1", "%" + "a".repeat(49_000)).ofSize.apply(size);
  }

  private static Shape repeated(String unit) {
    return new Shape("repeated " + unit, size -> unit.repeat(size / unit.length()));
  }

  static Shape list(String element) {
    return joined("[", element, ",", "]");
  }

  static Shape object(String value) {
    return object(value, "a%");
  }

  private static Shape object(String value, String name) {
    return joined("{", "\"" + name + "\":" + value, ",", "}");
  }

  /// Repeats an element. Each `%` in it becomes a distinct name; all names have the same hash code.
  private static Shape joined(String start, String element, String separator, String end) {
    long values = 1 + element.replace("{}", "").chars().filter(c -> ",{[".indexOf(c) >= 0).count();
    long bytes = Math.max(element.replace("%", name(0)).length() + 1, values * BYTES_PER_VALUE);
    String shown = start + element;
    return new Shape(
        shown.substring(0, Math.min(60, shown.length())) + "…",
        size -> {
          var text = new StringJoiner(separator, start, end);
          for (int i = 0; i < (size - start.length()) / bytes; i++) {
            text.add(element.contains("%") ? element.replace("%", name(i)) : element);
          }
          return text.toString();
        });
  }

  private static String name(int number) {
    var name = new StringBuilder();
    for (int bit = 0; bit < 16; bit++) {
      name.append((number >> bit & 1) == 0 ? "an" : "c0");
    }
    return name.toString();
  }

  /// The texts as JSON strings.
  static List<Shape> quoted(List<Shape> texts) {
    List<Shape> quoted = new ArrayList<>();
    for (Shape text : texts) {
      quoted.add(new Shape(text.name, size -> new StringNode(text.ofSize.apply(size)).toString()));
    }
    return quoted;
  }
}
