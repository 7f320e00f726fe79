package org.consulkv.spring;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.client.KvEntry;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.MapPropertySource;

/// The properties of one import in one state of the store. All its folders are merged into this one
/// source, so that replacing it changes them at the same instant.
///
/// Threading: immutable.
final class KeysPropertySource extends MapPropertySource {
  final ConfigImport resource;
  final List<KvEntry> entries;

  /// Parses the entries that belong to the import.
  ///
  /// @throws IllegalArgumentException if a value cannot be parsed
  KeysPropertySource(ConfigImport resource, List<KvEntry> entries) {
    super(resource.toString(), merge(resource.layout.layers(entries)));
    this.resource = resource;
    this.entries = entries;
  }

  /// Returns the names of the properties that differ in the other source, or exist in only one.
  Stream<String> differences(KeysPropertySource other) {
    return Stream.concat(source.keySet().stream(), other.source.keySet().stream())
        .filter(key -> !Objects.equals(getProperty(key), other.getProperty(key)));
  }

  /// Applies the rules that Spring Boot has for separate sources: a later layer overrides a
  /// property in any spelling (`maxItems`, `max-items`), and replaces a list as a whole.
  private static Map<String, Object> merge(List<Map<String, Object>> layers) {
    Map<String, Object> merged = new LinkedHashMap<>();
    for (Map<String, Object> layer : layers) {
      Map<ConfigurationPropertyName, Object> values = new HashMap<>();
      layer.forEach((key, value) -> values.put(canonical(key), value));
      Set<ConfigurationPropertyName> roots =
          values.keySet().stream().map(KeysPropertySource::listRoot).collect(Collectors.toSet());
      merged
          .keySet()
          .removeIf(key ->
              !values.containsKey(canonical(key)) && roots.contains(listRoot(canonical(key))));
      merged.replaceAll((key, value) -> values.getOrDefault(canonical(key), value));
      merged.putAll(layer);
    }
    return Collections.unmodifiableMap(merged);
  }

  private static ConfigurationPropertyName canonical(String key) {
    return ConfigurationPropertyName.adapt(key, '.');
  }

  /// Returns the name of the outermost list that a property is in, or else its own name.
  private static ConfigurationPropertyName listRoot(ConfigurationPropertyName name) {
    for (int i = 1; i < name.getNumberOfElements(); i++) {
      if (name.isNumericIndex(i)) {
        return name.chop(i);
      }
    }
    return name;
  }
}
