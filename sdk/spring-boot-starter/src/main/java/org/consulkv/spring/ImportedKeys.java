package org.consulkv.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.client.KvEntry;
import org.consulkv.client.KvSnapshot;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/// The properties of one import in one state of the store.
///
/// Each folder or document is a property source of its own, called a layer. So Spring's binder
/// decides what overrides what, as it does for files. The number of layers changes with the keys.
/// An empty source, the anchor, marks their place in the environment and leads to this object.
///
/// Threading: immutable.
final class ImportedKeys {
  final ConfigImport resource;

  /// Null if an optional import could not be read.
  final @Nullable KvSnapshot snapshot;

  /// By location, from the lowest precedence to the highest.
  private final Map<String, List<MapPropertySource>> layers = new LinkedHashMap<>();

  /// Parses the entries that belong to the import.
  ///
  /// @throws IllegalArgumentException if a value cannot be parsed
  ImportedKeys(ConfigImport resource, @Nullable KvSnapshot snapshot) {
    this.resource = resource;
    this.snapshot = snapshot;
    List<KvEntry> entries = snapshot == null ? List.of() : snapshot.entries();
    for (String location : resource.layout.locations()) {
      List<MapPropertySource> documents = new ArrayList<>();
      for (var values : resource.documents.read(location, resource.layout.format(), entries)) {
        String number = documents.isEmpty() ? "" : " (document #" + documents.size() + ")";
        documents.add(
            new MapPropertySource(
                location + number + layerSuffix(resource), Collections.unmodifiableMap(values)));
      }
      layers.put(location, documents);
    }
  }

  /// Returns the keys of an anchor, also if a library such as Jasypt has wrapped it.
  static Optional<ImportedKeys> of(PropertySource<?> source) {
    return source.getSource() instanceof ImportedKeys keys ? Optional.of(keys) : Optional.empty();
  }

  List<KvEntry> entries() {
    return snapshot == null ? List.of() : snapshot.entries();
  }

  /// Returns the layers from the lowest precedence to the highest, and then the anchor.
  List<PropertySource<?>> sources() {
    List<PropertySource<?>> sources = new ArrayList<>(layersOf(layers.keySet().stream()));
    sources.add(new Anchor(this));
    return sources;
  }

  /// Whether a source is a layer of this import, in any state of the store.
  boolean hasLayer(PropertySource<?> source) {
    return source.getName().endsWith(layerSuffix(resource));
  }

  /// Returns the names of the properties that have another value in the other state, or have it
  /// from another layer. The latter can change the length of a list.
  Stream<String> differences(ImportedKeys other) {
    Map<String, List<Object>> own = winners();
    Map<String, List<Object>> others = other.winners();
    return Stream.concat(own.keySet().stream(), others.keySet().stream())
        .filter(name -> !Objects.equals(own.get(name), others.get(name)));
  }

  /// Returns the names of the properties that had another value in the order of release 2.1.
  Set<String> reordered() {
    Map<ConfigurationPropertyName, Object> former = values(resource.layout.formerLocations());
    return values(resource.layout.locations()).entrySet().stream()
        .filter(property -> !property.getValue().equals(former.get(property.getKey())))
        .map(property -> property.getKey().toString())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static String reorderedWarning(Set<String> names) {
    return "some properties would have other values in the order of release 2.1; the starter"
        + " orders folders and files as Spring Cloud Consul does. Keep each in one of them to end"
        + " this warning: properties="
        + names;
  }

  /// Returns the effective values by their canonical names.
  private Map<ConfigurationPropertyName, Object> values(List<String> locations) {
    Map<ConfigurationPropertyName, Object> values = new HashMap<>();
    for (MapPropertySource layer : layersOf(locations.stream())) {
      layer
          .getSource()
          .forEach((name, value) -> values.put(ConfigurationPropertyName.adapt(name, '.'), value));
    }
    return values;
  }

  /// Returns the name of the deciding layer and the value for each property.
  private Map<String, List<Object>> winners() {
    Map<String, List<Object>> winners = new HashMap<>();
    for (MapPropertySource layer : layersOf(layers.keySet().stream())) {
      layer
          .getSource()
          .forEach((name, value) -> winners.put(name, List.of(layer.getName(), value)));
    }
    return winners;
  }

  private List<MapPropertySource> layersOf(Stream<String> locations) {
    return locations.flatMap(it -> layers.getOrDefault(it, List.of()).stream()).toList();
  }

  private static String layerSuffix(ConfigImport resource) {
    return " of " + resource;
  }

  private static final class Anchor extends EnumerablePropertySource<ImportedKeys> {
    Anchor(ImportedKeys keys) {
      super(keys.resource.toString(), keys);
    }

    @Override
    public String[] getPropertyNames() {
      return new String[0];
    }

    @Override
    public @Nullable Object getProperty(String name) {
      return null;
    }
  }
}
