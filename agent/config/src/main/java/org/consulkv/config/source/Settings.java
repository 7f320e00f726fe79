package org.consulkv.config.source;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consulkv.base.config.KeySpec;

/// The values that one source, or several merged sources, set; by path, such as `ports.http`.
///
/// Threading: only the thread that loads the configuration changes it.
public final class Settings {
  private final SortedMap<String, Setting> values = new TreeMap<>();

  /// Sets a value. If the path already has one, they are merged by Consul's rules: lists are
  /// appended, maps are merged, and other values are replaced.
  public void add(String path, Setting setting) {
    values.merge(path, setting, Settings::merged);
  }

  /// Merges a source with higher precedence.
  public void addAll(Settings later) {
    later.values.forEach(this::add);
  }

  /// Returns a copy with the selected keys.
  public Settings only(Predicate<KeySpec> selected) {
    Settings copy = new Settings();
    copy.values.putAll(values);
    copy.values.values().removeIf(setting -> !selected.test(setting.spec()));
    return copy;
  }

  public void remove(String path) {
    values.remove(path);
  }

  public SortedMap<String, Setting> all() {
    return Collections.unmodifiableSortedMap(values);
  }

  private static Setting merged(Setting earlier, Setting later) {
    Object value =
        switch (later.spec().kind()) {
          case STRINGS, INTS, LIST, BLOCKS ->
              joined((List<?>) earlier.value(), (List<?>) later.value());
          case MAP, NAMED_BLOCKS -> union((Map<?, ?>) earlier.value(), (Map<?, ?>) later.value());
          default -> later.value();
        };
    return new Setting(later.spec(), value, later.origin());
  }

  private static List<Object> joined(List<?> first, List<?> second) {
    List<Object> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  private static Map<Object, Object> union(Map<?, ?> first, Map<?, ?> second) {
    Map<Object, Object> all = new LinkedHashMap<>(first);
    all.putAll(second);
    return all;
  }

  /// A value that a source sets.
  ///
  /// @param value String, Long, Double, Boolean, Duration, a list of strings, a map of strings, a
  ///   list or map of [Settings] or, for keys that accept any value, a tree of lists and maps
  /// @param origin where it was set, for messages: `file.hcl:12` or `-http-port`
  public record Setting(KeySpec spec, Object value, String origin) {}
}
