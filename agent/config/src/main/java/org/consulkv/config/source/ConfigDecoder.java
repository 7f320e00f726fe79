package org.consulkv.config.source;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.consulkv.base.config.AgentFlag;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.GoDuration;
import org.consulkv.config.source.Settings.Setting;
import org.consulkv.hcl.SyntaxNode;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.json.FieldSource;
import org.jspecify.annotations.Nullable;

/// Converts the syntax tree of one source to settings, and checks it against [KeySchema]. Collects
/// all errors instead of stopping at the first.
///
/// Threading: confined to one thread.
final class ConfigDecoder {
  private static final int MAX_LISTED_KEYS = 3;

  /// Only so many errors get a hint, because each hint searches all keys.
  private static final int MAX_HINTS = 10;

  private final KeySchema schema;
  private final String file;
  private final boolean showLines;
  private final List<String> errors = new ArrayList<>();

  private ConfigDecoder(KeySchema schema, String file, boolean showLines) {
    this.schema = schema;
    this.file = file;
    this.showLines = showLines;
  }

  /// @param showLines whether errors include line numbers; not useful for a text of one line
  /// @throws ConfigException with all errors of the source
  static Settings decode(KeySchema schema, String file, boolean showLines, SyntaxNode.Fields tree) {
    ConfigDecoder decoder = new ConfigDecoder(schema, file, showLines);
    Settings settings = new Settings();
    decoder.block("", schema.root(), tree, settings);
    if (!decoder.errors.isEmpty()) {
      throw ConfigException.of(file, decoder.errors);
    }
    return settings;
  }

  private void block(
      String prefix, Map<String, KeySpec> keys, SyntaxNode.Fields fields, Settings into) {
    Map<String, SyntaxNode.Field> unknown = new TreeMap<>();
    for (SyntaxNode.Field field : fields.entries()) {
      KeySpec spec = find(prefix, keys, field.name());
      if (spec == null) {
        unknown.putIfAbsent(prefix + field.name(), field);
      } else if (!(field.value() instanceof SyntaxNode.Null)) {
        value(prefix + spec.name(), spec, field.value(), into);
      }
    }
    unknown.forEach((path, field) -> {
      String hint = errors.size() < MAX_HINTS ? keyHint(field.name(), keys) : "";
      error(field.line(), "invalid config key " + path, hint);
    });
  }

  /// Names the key of a flag with this name, or of this name in another block. Otherwise suggests
  /// the nearest key, or lists the keys of a small block.
  private String keyHint(String name, Map<String, KeySpec> keys) {
    AgentFlag flag = schema.flags().get(name.replace('_', '-'));
    List<String> elsewhere =
        flag != null && flag.path() != null
            ? List.of(flag.path())
            : schema.paths().keySet().stream()
                .filter(path -> path.endsWith("." + name) || path.replace('.', '_').equals(name))
                .toList();
    if (elsewhere.size() == 1
        && elsewhere.getFirst().contains(".")
        && Choices.nearest(name, keys.keySet()).isEmpty()) {
      String path = elsewhere.getFirst();
      int depth = path.length() - path.replace(".", "").length();
      return "; did you mean " + path.replace(".", " { ") + " = ..." + " }".repeat(depth) + "?";
    } else if (flag != null && keys.containsKey(String.valueOf(flag.path()))) {
      return "; " + Choices.hint(String.valueOf(flag.path()), keys.keySet());
    }
    var names = new TreeSet<>(keys.keySet());
    boolean listable = !names.isEmpty() && names.size() <= MAX_LISTED_KEYS;
    return listable || Choices.nearest(name, names).isPresent()
        ? "; " + Choices.hint(name, names)
        : "";
  }

  /// Finds a key. Services and checks may also use the API's spelling, such as `EnableTagOverride`.
  private static @Nullable KeySpec find(String prefix, Map<String, KeySpec> keys, String name) {
    KeySpec spec = keys.get(name);
    if (spec == null) {
      spec = keys.get(normalizedName(name));
    }
    if (spec != null || !(prefix.startsWith("service") || prefix.startsWith("check"))) {
      return spec;
    }
    String inApi = FieldSource.normalizedName(name);
    return keys.values().stream()
        .filter(key -> FieldSource.normalizedName(key.name()).equals(inApi))
        .findFirst()
        .orElse(null);
  }

  /// Key names are not case-sensitive. The one key that contains a dot has an underscore in the
  /// schema.
  private static String normalizedName(String name) {
    return name.equals("disable_compat_1.9") ? "disable_compat_1_9" : Ascii.lower(name);
  }

  private void value(String path, KeySpec spec, SyntaxNode node, Settings into) {
    if (spec.kind() == Kind.BLOCK) {
      nested(path, spec, node, into);
      return;
    }
    Optional<?> value =
        switch (spec.kind()) {
          case BOOL -> flag(path, node);
          case INT -> whole(path, node);
          case FLOAT -> number(path, node);
          case STRING -> text(path, node);
          case DURATION -> duration(path, node);
          case STRINGS -> list(path, "a list of strings", node, this::textElement);
          case INTS -> list(path, "a list of whole numbers", node, this::whole);
          case MAP -> map(path, node);
          case BLOCKS -> blocks(path, spec, node);
          case NAMED_BLOCKS -> namedBlocks(path, spec, node);
          case LIST -> Optional.ofNullable(asList(node).plain());
          case ANY, BLOCK -> Optional.ofNullable(node.plain());
        };
    value.ifPresent(found -> into.add(path, new Setting(spec, found, file + ":" + node.line())));
  }

  private void nested(String path, KeySpec spec, SyntaxNode node, Settings into) {
    if (node instanceof SyntaxNode.Fields fields) {
      block(path + ".", schema.block(spec.block()), fields, into);
    } else if (node instanceof SyntaxNode.Items(var items, _)) {
      items.forEach(item -> nested(path, spec, item, into));
    } else if (!(node instanceof SyntaxNode.Null)) {
      notACollection(path, "a block", node);
    }
  }

  private Optional<List<Settings>> blocks(String path, KeySpec spec, SyntaxNode node) {
    List<Settings> all = new ArrayList<>();
    List<SyntaxNode> elements =
        node instanceof SyntaxNode.Items(var items, _) ? items : List.of(node);
    for (int i = 0; i < elements.size(); i++) {
      if (elements.get(i) instanceof SyntaxNode.Null) {
        continue;
      }
      String element = path + "[" + i + "]";
      Settings settings = new Settings();
      if (elements.get(i) instanceof SyntaxNode.Fields fields) {
        block(element + ".", schema.block(spec.block()), fields, settings);
      } else {
        notACollection(element, "a block", elements.get(i));
      }
      all.add(settings);
    }
    return Optional.of(all);
  }

  /// Decodes blocks such as `sink "name" { … }`. Their settings have the paths `path.name.key`.
  private Optional<Map<String, Settings>> namedBlocks(String path, KeySpec spec, SyntaxNode node) {
    return entries(
        path,
        "a block",
        node,
        field -> {
          Settings settings = new Settings();
          nested(path + "." + field.name(), spec, field.value(), settings);
          return Optional.of(settings);
        });
  }

  /// Consul accepts a list with one element for a single value, because HCL produces such lists.
  private static SyntaxNode single(SyntaxNode node) {
    return node instanceof SyntaxNode.Items(var items, _) && items.size() == 1
        ? items.getFirst()
        : node;
  }

  private static SyntaxNode asList(SyntaxNode node) {
    return node instanceof SyntaxNode.Items
        ? node
        : new SyntaxNode.Items(List.of(node), node.line());
  }

  private Optional<Boolean> flag(String path, SyntaxNode node) {
    return single(node) instanceof SyntaxNode.Flag(boolean value, _)
        ? Optional.of(value)
        : typeError(path, "true or false", node);
  }

  private Optional<Long> whole(String path, SyntaxNode node) {
    return single(node) instanceof SyntaxNode.Numeric number && number.isWhole()
        ? Optional.of(number.whole())
        : typeError(path, "a whole number", node);
  }

  private Optional<Double> number(String path, SyntaxNode node) {
    return single(node) instanceof SyntaxNode.Numeric number
        ? Optional.of(number.value())
        : typeError(path, "a number", node);
  }

  private Optional<String> text(String path, SyntaxNode node) {
    return single(node) instanceof SyntaxNode.Text(var value, _)
        ? Optional.of(value)
        : typeError(path, "a string", node);
  }

  /// As in Consul, `null` in a list or map is the empty string. It is refused among the prefixes of
  /// saved keys, where the empty string writes every value to the disk, unencrypted.
  private Optional<String> textElement(String path, SyntaxNode node) {
    return node instanceof SyntaxNode.Null && !path.startsWith("last_known.key_prefixes[")
        ? Optional.of("")
        : text(path, node);
  }

  private Optional<Duration> duration(String path, SyntaxNode node) {
    if (!(single(node) instanceof SyntaxNode.Text text)) {
      return typeError(path, "a duration in quotes, such as \"30s\"", node);
    }
    try {
      return Optional.of(GoDuration.parse(text.value()));
    } catch (IllegalArgumentException e) {
      error(
          node.line(),
          path + ": invalid duration: \"" + text.value() + "\": expected " + GoDuration.SYNTAX);
      return Optional.empty();
    }
  }

  private <T> Optional<List<T>> list(
      String path,
      String wanted,
      SyntaxNode node,
      BiFunction<String, SyntaxNode, Optional<T>> element) {
    if (!(node instanceof SyntaxNode.Items(var items, _))) {
      notACollection(path, wanted, node);
      return Optional.empty();
    }
    List<T> all = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      element.apply(path + "[" + i + "]", items.get(i)).ifPresent(all::add);
    }
    return Optional.of(all);
  }

  private Optional<Map<String, String>> map(String path, SyntaxNode node) {
    return entries(
        path,
        "a block of strings",
        node,
        field -> textElement(path + "[" + field.name() + "]", field.value()));
  }

  /// Decodes the fields of a block, or of a list of blocks.
  private <T> Optional<Map<String, T>> entries(
      String path,
      String wanted,
      SyntaxNode node,
      Function<SyntaxNode.Field, Optional<T>> decoder) {
    Map<String, T> all = new LinkedHashMap<>();
    List<SyntaxNode> parts = node instanceof SyntaxNode.Items(var items, _) ? items : List.of(node);
    for (SyntaxNode part : parts) {
      if (!(part instanceof SyntaxNode.Fields(var fields, _))) {
        notACollection(path, wanted, part);
        return Optional.empty();
      }
      for (SyntaxNode.Field field : fields) {
        decoder.apply(field).ifPresent(value -> all.put(field.name(), value));
      }
    }
    return Optional.of(all);
  }

  private <T> Optional<T> typeError(String path, String wanted, SyntaxNode node) {
    wrongType(path, wanted, node, valueText(node));
    return Optional.empty();
  }

  /// Omits the value, because it may be a secret without its brackets, as in `tokens = "…"`.
  private void notACollection(String path, String wanted, SyntaxNode node) {
    wrongType(path, wanted, node, null);
  }

  private void wrongType(String path, String wanted, SyntaxNode node, @Nullable String value) {
    error(
        node.line(),
        String.format(
            Locale.ROOT,
            "'%s' must be %s, not %s%s",
            path,
            wanted,
            node.kind(),
            value == null ? "" : ": '" + value + "'"));
  }

  private static @Nullable String valueText(SyntaxNode node) {
    return node instanceof SyntaxNode.Items || node instanceof SyntaxNode.Fields
        ? null
        : Objects.toString(node.plain());
  }

  private void error(int line, String message) {
    error(line, message, "");
  }

  private void error(int line, String message, String hint) {
    errors.add(message + (showLines ? " (line " + line + ")" : "") + hint);
  }
}
