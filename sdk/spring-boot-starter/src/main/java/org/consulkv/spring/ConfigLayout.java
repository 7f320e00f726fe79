package org.consulkv.spring;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import org.consulkv.client.KvEntry;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/// Maps keys to properties, in the layout that the reference of Spring Cloud Consul describes under
/// "Distributed Configuration with Consul".
///
/// @param contexts the folders, or the files without their extension, from the lowest precedence to
///   the highest; without a final slash
/// @param dataKey the key of the document in each folder
/// @param profiles those that a YAML document may ask for
record ConfigLayout(List<String> contexts, Format format, String dataKey, List<String> profiles) {
  private static final String ACTIVATE = "spring.config.activate";

  enum Format {
    /// One key for each property.
    KEY_VALUE,
    /// One YAML document in each folder.
    YAML,
    /// One properties document in each folder.
    PROPERTIES,
    /// Keys with the names of Spring Boot's files, such as `shop-dev.yml`.
    FILES
  }

  /// The prefixes that contain all keys of this layout.
  List<String> prefixes() {
    return contexts.stream().map(it -> it + (format == Format.FILES ? "." : "/")).toList();
  }

  /// Returns the properties of each folder or document, from the lowest precedence to the highest.
  ///
  /// @throws IllegalArgumentException if a value cannot be parsed. It names the key, and has no
  ///   part of the value, which may be a secret
  List<Map<String, Object>> layers(List<KvEntry> entries) {
    Map<String, KvEntry> byKey = new TreeMap<>();
    entries.forEach(entry -> byKey.put(entry.key(), entry));
    List<Map<String, Object>> layers = new ArrayList<>();
    for (String prefix : prefixes()) {
      if (format == Format.KEY_VALUE) {
        layers.add(values(prefix, entries));
        continue;
      }
      List<String> names =
          format == Format.FILES ? List.of("yaml", "yml", "properties") : List.of(dataKey);
      for (String name : names) {
        KvEntry entry = byKey.get(prefix + name);
        if (entry != null) {
          boolean isYaml = format == Format.FILES ? name.startsWith("y") : format == Format.YAML;
          layers.addAll(isYaml ? yaml(entry) : List.of(properties(entry)));
        }
      }
    }
    return layers;
  }

  private static Map<String, Object> values(String folder, List<KvEntry> entries) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (KvEntry entry : entries) {
      if (entry.key().startsWith(folder) && !entry.key().endsWith("/")) {
        values.put(entry.key().substring(folder.length()).replace('/', '.'), entry.text());
      }
    }
    return values;
  }

  private static Map<String, Object> properties(KvEntry entry) {
    Properties parsed = new Properties();
    try {
      parsed.load(new StringReader(entry.text()));
    } catch (IOException | IllegalArgumentException e) {
      throw invalid(entry, "is not in the properties format: " + e.getMessage());
    }
    Map<String, Object> values = new TreeMap<>();
    parsed.forEach((name, value) -> values.put(name.toString(), value));
    return values;
  }

  private List<Map<String, Object>> yaml(KvEntry entry) {
    List<PropertySource<?>> documents;
    try {
      documents =
          new YamlPropertySourceLoader().load(entry.key(), new ByteArrayResource(entry.bytes()));
    } catch (IOException | RuntimeException e) {
      // The parser's message quotes the value, so only its position is kept. Spring throws an
      // IllegalStateException if SnakeYAML is missing.
      String reason =
          !(e instanceof IllegalStateException)
                  && e instanceof MarkedYAMLException marked
                  && marked.getProblemMark() != null
              ? "line "
                  + (marked.getProblemMark().getLine() + 1)
                  + ", column "
                  + (marked.getProblemMark().getColumn() + 1)
              : e.getClass().getSimpleName();
      throw invalid(entry, "is not valid YAML: " + reason);
    }
    List<Map<String, Object>> layers = new ArrayList<>();
    for (PropertySource<?> document : documents) {
      Map<String, Object> values = new LinkedHashMap<>();
      for (String name : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
        values.put(name, Objects.requireNonNullElse(document.getProperty(name), ""));
      }
      // Spring puts a document that is a scalar or a list under the name "document".
      if (!values.isEmpty()
          && values.keySet().stream().allMatch(name -> name.matches("document(\\[.*)?"))
          && !entry.text().contains("document")) {
        throw invalid(entry, "is not a YAML mapping of names to values");
      }
      if (isActive(entry, values)) {
        values.keySet().removeIf(name -> name.startsWith(ACTIVATE));
        layers.add(values);
      }
    }
    return layers;
  }

  private boolean isActive(KvEntry entry, Map<String, Object> document) {
    Binder binder = new Binder(new MapConfigurationPropertySource(document));
    if (binder.bind(ACTIVATE + ".on-cloud-platform", String.class).isBound()) {
      throw invalid(entry, "uses " + ACTIVATE + ".on-cloud-platform; use on-profile instead");
    }
    List<String> expressions =
        binder.bind(ACTIVATE + ".on-profile", Bindable.listOf(String.class)).orElseGet(List::of);
    return expressions.isEmpty()
        || Profiles.of(expressions.toArray(String[]::new)).matches(profiles::contains);
  }

  private static IllegalArgumentException invalid(KvEntry entry, String problem) {
    return new IllegalArgumentException("the value of the key " + entry.key() + " " + problem);
  }
}
