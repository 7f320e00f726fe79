package org.consulkv.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.client.KvEntry;
import org.consulkv.client.KvSnapshot;
import org.jspecify.annotations.Nullable;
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

  /// From the lowest precedence to the highest.
  private final List<MapPropertySource> layers = new ArrayList<>();

  /// Parses the entries that belong to the import.
  ///
  /// @throws IllegalArgumentException if a value cannot be parsed
  ImportedKeys(ConfigImport resource, @Nullable KvSnapshot snapshot) {
    this.resource = resource;
    this.snapshot = snapshot;
    for (String location : resource.layout.locations()) {
      List<MapPropertySource> documents = new ArrayList<>();
      for (var values : resource.documents.read(location, resource.layout.format(), entries())) {
        String number = documents.isEmpty() ? "" : " (document #" + documents.size() + ")";
        documents.add(
            new MapPropertySource(
                location + number + layerSuffix(resource), Collections.unmodifiableMap(values)));
      }
      layers.addAll(documents);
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
    List<PropertySource<?>> sources = new ArrayList<>(layers);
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

  /// Returns the name of the deciding layer and the value for each property.
  private Map<String, List<Object>> winners() {
    Map<String, List<Object>> winners = new HashMap<>();
    for (MapPropertySource layer : layers) {
      layer
          .getSource()
          .forEach((name, value) -> winners.put(name, List.of(layer.getName(), value)));
    }
    return winners;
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
