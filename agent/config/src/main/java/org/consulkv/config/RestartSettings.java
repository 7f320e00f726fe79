package org.consulkv.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.config.KeySpec.State;
import org.consulkv.config.Settings.Setting;

/// The keys of a configuration that take effect only at a start. Their values may be secrets, so
/// they can only be compared.
///
/// Threading: immutable, so thread-safe.
public final class RestartSettings {
  private final Map<String, Object> values = new HashMap<>();

  RestartSettings(Settings settings) {
    settings
        .all()
        .forEach((path, setting) -> {
          if (setting.spec().state() == State.ACTIVE
              && !setting.spec().reloadable()
              && !isKeyringCopy(path, setting)) {
            values.put(path, withoutOrigins(setting.value()));
          }
        });
  }

  /// Returns the sorted paths of the keys that were added, removed or given another value.
  public List<String> changedIn(RestartSettings newer) {
    return Stream.concat(values.keySet().stream(), newer.values.keySet().stream())
        .filter(path -> !Objects.equals(values.get(path), newer.values.get(path)))
        .distinct()
        .sorted()
        .toList();
  }

  /// `-secure` sets `encrypt` to the key that the agent already uses.
  private static boolean isKeyringCopy(String path, Setting setting) {
    return path.equals("encrypt") && setting.origin().startsWith(ConfigLoader.DEFAULTS_SOURCE);
  }

  /// Moving a block to another line or file does not change it.
  private static Object withoutOrigins(Object value) {
    return switch (value) {
      case Setting setting -> withoutOrigins(setting.value());
      case Settings block -> withoutOrigins(block.all());
      case List<?> list ->
          list.stream().filter(Objects::nonNull).map(RestartSettings::withoutOrigins).toList();
      case Map<?, ?> map -> {
        Map<Object, Object> plain = new HashMap<>();
        map.forEach((key, item) -> {
          if (item != null) {
            plain.put(key, withoutOrigins(item));
          }
        });
        yield plain;
      }
      default -> value;
    };
  }
}
