package org.consulkv.differential;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.testkit.seed.Gen;

/// Generated values for some properties of [Probe.Settings], which can be written in each format.
///
/// @param values by the name below `probe`. Each is a text, a list of texts, or a list of maps
record Document(Map<String, Object> values) {
  static final String DATE = "2020-01-02";
  static final String BEYOND_LATIN_1 = "日本";

  private static final List<String> MAP_ENTRIES =
      List.of(
          "codes.404",
          "codes.500",
          "codes.0",
          "labels.team",
          "labels.Tier",
          "labels.cost-center",
          "tenants.acme.plan",
          "tenants.acme.7",
          "tenants.42.plan");

  /// Texts that YAML gives a type, that need escapes, or that are easily trimmed or misdecoded.
  private static final List<String> TEXTS =
      List.of(
          "",
          "grüß",
          BEYOND_LATIN_1,
          DATE,
          "010",
          "0x1F",
          "1.10",
          "1e3",
          "yes",
          "null",
          "~",
          "a: b",
          "a=b",
          "a,b",
          "a #b",
          "C:\\dir",
          "two\nlines",
          "padded ",
          "12345678901234567890");

  private static final Pattern PLAIN_YAML = Pattern.compile("[\\p{L}\\d.~-]*");

  /// Spellings that mean the same to Spring's binder.
  ///
  /// @param words the separator in `max-items`; empty for camel case
  /// @param index the format of a list index outside YAML; empty for lists with commas
  /// @param isNested whether YAML has nested mappings instead of names with dots
  record Style(String words, String index, boolean isNested) {
    static Style generate(Gen gen) {
      return new Style(gen.oneOf("-", "-", "", "_"), gen.oneOf("[%d]", ".%d", ""), !gen.onceIn(3));
    }

    private String spell(String name) {
      return "probe."
          + (name.contains(".")
              ? name
              : Pattern.compile("-(.)")
                  .matcher(name)
                  .replaceAll(next ->
                      words.isEmpty()
                          ? next.group(1).toUpperCase(Locale.ROOT)
                          : words + next.group(1)));
    }
  }

  /// Most values are random, so that a result shows which source has supplied it.
  static Document generate(Gen gen) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("color", gen.onceIn(8) ? "" : word(gen));
    all.put("text", gen.oneOf(TEXTS));
    all.put("greeting", word(gen) + gen.oneOf("-${probe.color:none}", "-${probe.max-items:0}"));
    all.put("max-items", gen.onceIn(12) ? "" : String.valueOf(gen.below(1000)));
    all.put("dark-mode", gen.oneOf("true", "false", "on", "no"));
    all.put("read-timeout", gen.below(1000) + gen.oneOf("", "ms", "s"));
    all.put("hosts", Stream.generate(() -> word(gen)).limit(gen.below(4)).toList());
    all.put("routes", Stream.generate(() -> route(gen)).limit(1 + gen.below(3)).toList());
    MAP_ENTRIES.forEach(name -> all.put(name, word(gen)));
    int rarity = 2 + gen.below(4);
    all.keySet().removeIf(_ -> !gen.onceIn(rarity));
    return new Document(all);
  }

  private static Map<String, String> route(Gen gen) {
    Map<String, String> route = new LinkedHashMap<>();
    route.put("path", word(gen));
    if (gen.onceIn(2)) {
      route.put("weight", String.valueOf(gen.below(100)));
    }
    return route;
  }

  private static String word(Gen gen) {
    return "v" + gen.below(10_000);
  }

  /// Applies Spring Boot's rule for two documents of a file: the later one replaces a whole list.
  Document overriddenBy(Document later) {
    Map<String, Object> merged = new LinkedHashMap<>(values);
    merged.putAll(later.values);
    return new Document(merged);
  }

  /// Returns one text for each property name.
  Map<String, String> flat(Style style) {
    Map<String, String> flat = new LinkedHashMap<>();
    values.forEach((name, value) -> flatten(style.spell(name), value, style, flat));
    return flat;
  }

  private static void flatten(String name, Object value, Style style, Map<String, String> into) {
    switch (value) {
      case Map<?, ?> map ->
          map.forEach((key, entry) -> flatten(name + "." + key, entry, style, into));
      case List<?> list
          when list.isEmpty() || (style.index().isEmpty() && list.getFirst() instanceof String) ->
          into.put(name, list.stream().map(Object::toString).collect(joining(",")));
      case List<?> list -> {
        String index = style.index().isEmpty() ? "[%d]" : style.index();
        for (int i = 0; i < list.size(); i++) {
          flatten(name + index.replace("%d", String.valueOf(i)), list.get(i), style, into);
        }
      }
      default -> into.put(name, value.toString());
    }
  }

  String properties(Style style) {
    UnaryOperator<String> escape = text -> text.replace("\\", "\\\\").replace("\n", "\\n");
    return flat(style).entrySet().stream()
        .map(entry -> entry.getKey() + "=" + escape.apply(entry.getValue()) + "\n")
        .collect(joining());
  }

  String yaml(Style style) {
    StringBuilder text = new StringBuilder();
    List<String> open = new ArrayList<>();
    for (String name : values.keySet().stream().sorted().toList()) {
      String spelled = style.spell(name);
      List<String> path = style.isNested() ? List.of(spelled.split("\\.")) : List.of(spelled);
      for (int depth = 0; depth < path.size(); depth++) {
        if (depth >= open.size() || !open.get(depth).equals(path.get(depth))) {
          open = new ArrayList<>(path.subList(0, depth + 1));
          String value = depth == path.size() - 1 ? " " + flow(values.getOrDefault(name, "")) : "";
          text.append("  ".repeat(depth) + path.get(depth) + ":" + value + "\n");
        }
      }
    }
    return text.toString();
  }

  private static String flow(Object value) {
    return switch (value) {
      case List<?> list -> list.stream().map(Document::flow).collect(joining(", ", "[", "]"));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> entry.getKey() + ": " + flow(entry.getValue()))
              .collect(joining(", ", "{", "}"));
      case String text when PLAIN_YAML.matcher(text).matches() -> text;
      default -> '"' + value.toString().replace("\\", "\\\\").replace("\n", "\\n") + '"';
    };
  }
}
