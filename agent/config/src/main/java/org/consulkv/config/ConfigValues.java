package org.consulkv.config;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.consulkv.config.Settings.Setting;
import org.consulkv.ports.Invariant;
import org.jspecify.annotations.Nullable;

/// Typed access to the merged settings by path, with defaults.
///
/// Threading: confined to the thread that loads the configuration.
final class ConfigValues {
  private final KeySchema schema;
  private final Settings settings;
  private final Set<String> requestedPaths = new HashSet<>();

  ConfigValues(KeySchema schema, Settings settings) {
    this.schema = schema;
    this.settings = settings;
  }

  boolean has(String path) {
    return find(path, null) != null;
  }

  String text(String path, String defaultValue) {
    return find(path, KeySpec.Kind.STRING) instanceof String text ? text : defaultValue;
  }

  Optional<String> text(String path) {
    return Optional.of(text(path, "")).filter(text -> !text.isEmpty());
  }

  boolean flag(String path, boolean defaultValue) {
    return find(path, KeySpec.Kind.BOOL) instanceof Boolean flag ? flag : defaultValue;
  }

  long whole(String path, long defaultValue) {
    return find(path, KeySpec.Kind.INT) instanceof Long number ? number : defaultValue;
  }

  int integer(String path, int defaultValue) {
    long value = whole(path, defaultValue);
    if (value != (int) value) {
      throw new ConfigException(path + " cannot be " + value + ". It is out of range");
    }
    return (int) value;
  }

  double number(String path, double defaultValue) {
    return find(path, KeySpec.Kind.FLOAT) instanceof Double number ? number : defaultValue;
  }

  Duration duration(String path, Duration defaultValue) {
    return find(path, KeySpec.Kind.DURATION) instanceof Duration duration ? duration : defaultValue;
  }

  /// For keys where zero selects the default.
  Duration nonZeroDuration(String path, Duration defaultValue) {
    Duration value = duration(path, defaultValue);
    return value.isZero() ? defaultValue : value;
  }

  /// For keys where zero selects the default.
  int nonZeroInteger(String path, int defaultValue) {
    int value = integer(path, defaultValue);
    return value == 0 ? defaultValue : value;
  }

  List<String> texts(String path, List<String> defaultValue) {
    return find(path, KeySpec.Kind.STRINGS) instanceof List<?> list
        ? list.stream().map(String::valueOf).toList()
        : defaultValue;
  }

  Map<String, String> map(String path, Map<String, String> defaultValue) {
    return find(path, KeySpec.Kind.MAP) instanceof Map<?, ?> map
        ? map.entrySet().stream()
            .collect(
                Collectors.toMap(
                    entry -> String.valueOf(entry.getKey()),
                    entry -> String.valueOf(entry.getValue())))
        : defaultValue;
  }

  /// Returns a value of any type; null if it is not set.
  @Nullable Object any(String path) {
    return find(path, KeySpec.Kind.ANY);
  }

  /// Returns a list whose elements may have any type.
  List<?> list(String path) {
    return find(path, KeySpec.Kind.LIST) instanceof List<?> list ? list : List.of();
  }

  /// Returns the blocks of a list of blocks.
  List<Settings> blocks(String path) {
    return find(path, KeySpec.Kind.BLOCKS) instanceof List<?> list
        ? list.stream().map(Settings.class::cast).toList()
        : List.of();
  }

  /// Returns blocks by their names.
  Map<String, Settings> namedBlocks(String path) {
    Map<String, Settings> blocks = new TreeMap<>();
    if (find(path, KeySpec.Kind.NAMED_BLOCKS) instanceof Map<?, ?> map) {
      map.forEach((name, block) -> blocks.put((String) name, (Settings) block));
    }
    return blocks;
  }

  /// Returns all paths that were read, including those without a value.
  Set<String> requestedPaths() {
    return Set.copyOf(requestedPaths);
  }

  private @Nullable Object find(String path, KeySpec.@Nullable Kind kind) {
    KeySpec spec = schema.at(path);
    Invariant.check(kind == null || spec.kind() == kind, "%s is a %s", path, spec.kind());
    requestedPaths.add(path);
    Setting setting = settings.all().get(path);
    return setting == null ? null : setting.value();
  }
}
