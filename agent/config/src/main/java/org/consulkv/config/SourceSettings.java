package org.consulkv.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Host;
import org.consulkv.config.source.Settings;
import org.consulkv.config.source.Settings.Setting;
import org.consulkv.config.source.SourceFiles;

/// The settings from which a configuration was built, kept for reloads. Their values may be
/// secrets, so other modules can only compare them.
///
/// Threading: thread-safe; the settings do not change after construction.
public final class SourceSettings {
  private final Settings settings;
  private final Host host;
  private final ConfigInput input;

  SourceSettings(Settings settings, Host host, ConfigInput input) {
    this.input = input;
    this.settings = settings;
    this.host = host;
  }

  Settings settings() {
    return settings;
  }

  Host host() {
    return host;
  }

  /// Returns the files that a reload would read now.
  ///
  /// @throws ConfigException if a file or directory is missing
  public List<Path> files() {
    SourceFiles finder = new SourceFiles(input.format(), new ArrayList<>());
    return input.files().stream().flatMap(path -> finder.files(path).stream()).toList();
  }

  /// Takes the keys that a reload applies from newer settings, and all others from these.
  SourceSettings reloaded(SourceSettings newer) {
    Settings merged = settings.only(spec -> !spec.isReloaded());
    merged.addAll(newer.settings.only(KeySpec::isReloaded));
    return new SourceSettings(merged, host, input);
  }

  /// Returns the sorted paths of the keys that need a restart, and that were added, removed or
  /// given another value.
  public List<String> changedIn(SourceSettings newer) {
    Map<String, Object> before = restartValues();
    Map<String, Object> after = newer.restartValues();
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .filter(path -> !Objects.equals(before.get(path), after.get(path)))
        .distinct()
        .sorted()
        .toList();
  }

  /// Returns those of [#changedIn] that are security settings, and whose new value would make a
  /// difference: stating a default, or removing a secret that the agent has stored, makes none.
  public List<String> securityChangesIn(SourceSettings newer) {
    var before = new ConfigValues(settings, input.dev());
    var after = new ConfigValues(newer.settings, input.dev());
    return changedIn(newer).stream()
        .filter(path -> {
          KeySpec spec = Objects.requireNonNull(KeySchema.CONSUL.paths().get(path));
          Object value = withoutOrigins(after.value(path));
          return spec.failsReload()
              && !value.equals(withoutOrigins(before.value(path)))
              && !(spec.isInitialSecret() && value.equals(""));
        })
        .toList();
  }

  private Map<String, Object> restartValues() {
    Map<String, Object> values = new HashMap<>();
    settings
        .only(spec -> spec.state() == State.ACTIVE && spec.needsRestart())
        .all()
        .forEach((path, setting) -> {
          if (!isKeyringCopy(path, setting)) {
            values.put(path, withoutOrigins(setting.value()));
          }
        });
    return values;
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
          list.stream().filter(Objects::nonNull).map(SourceSettings::withoutOrigins).toList();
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
