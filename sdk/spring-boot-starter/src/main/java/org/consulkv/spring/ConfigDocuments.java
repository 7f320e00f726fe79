package org.consulkv.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.client.KvEntry;
import org.consulkv.spring.ConfigLayout.Format;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/// Parses keys with Spring Boot's own loaders, and selects the active documents. A folder in the
/// format `KEY_VALUE` is one document.
///
/// Spring Boot would evaluate the conditions of documents only at the start. So this class does,
/// for a start and a push alike, and removes them.
///
/// @param profiles the accepted ones
/// @param placeholders resolves those in a condition, with the properties from before the import
record ConfigDocuments(
    List<String> profiles, CloudPlatform platform, UnaryOperator<String> placeholders) {
  private static final ConfigurationPropertyName ON_PROFILE =
      ConfigurationPropertyName.of("spring.config.activate.on-profile");
  private static final ConfigurationPropertyName ON_PLATFORM =
      ConfigurationPropertyName.of("spring.config.activate.on-cloud-platform");

  /// The condition before Spring Boot 2.4.
  private static final ConfigurationPropertyName OLD_PROFILES =
      ConfigurationPropertyName.of("spring.profiles");

  /// An escaped backslash, or a character beyond ASCII that may have a backslash before it.
  private static final Pattern NOT_ASCII = Pattern.compile("\\\\\\\\|\\\\?(\\P{ASCII})");

  /// Returns the properties of each active document of a location, in their order.
  ///
  /// @throws IllegalArgumentException if a value cannot be parsed. It names the key, and has no
  ///   part of the value, which may be a secret
  List<Map<String, Object>> read(String location, Format format, List<KvEntry> entries) {
    List<Map<String, Object>> documents = new ArrayList<>();
    if (format == Format.KEY_VALUE) {
      documents.add(values(location, entries));
    } else {
      boolean isYaml = format == Format.FILES ? location.endsWith("ml") : format == Format.YAML;
      entries.stream()
          .filter(entry -> entry.key().equals(location))
          .forEach(entry -> documents.addAll(isYaml ? yaml(entry) : properties(entry)));
    }
    List<Map<String, Object>> active = new ArrayList<>();
    for (Map<String, Object> document : documents) {
      var conditions =
          new Conditions(
              remove(document, ON_PROFILE),
              remove(document, OLD_PROFILES),
              remove(document, ON_PLATFORM));
      if (holds(conditions, location) && !document.isEmpty()) {
        active.add(document);
      }
    }
    return active;
  }

  /// As in Spring Cloud Consul, a key without a value sets nothing.
  private static Map<String, Object> values(String folder, List<KvEntry> entries) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (KvEntry entry : entries) {
      if (entry.key().startsWith(folder) && !entry.key().endsWith("/") && !entry.text().isEmpty()) {
        values.put(entry.key().substring(folder.length()).replace('/', '.'), entry.text());
      }
    }
    return values;
  }

  /// Spring Boot's loader reads ISO 8859-1, so other characters reach it as escapes.
  private static List<Map<String, Object>> properties(KvEntry entry) {
    String text =
        NOT_ASCII
            .matcher(entry.text())
            .replaceAll(found -> found.group(1) == null ? "$0" : escaped(found.group(1)));
    try {
      return maps(
          new PropertiesPropertySourceLoader()
              .load(entry.key(), new ByteArrayResource(text.getBytes(US_ASCII))));
    } catch (IOException | RuntimeException e) {
      throw invalid(entry.key(), "is not in the properties format: " + e.getMessage());
    }
  }

  /// Returns the replacement for a regular expression, in which a backslash is doubled.
  private static String escaped(String character) {
    var escapes = new StringBuilder();
    character.chars().forEach(it -> escapes.append(String.format(Locale.ROOT, "\\\\u%04x", it)));
    return escapes.toString();
  }

  private static List<Map<String, Object>> yaml(KvEntry entry) {
    List<Map<String, Object>> documents;
    try {
      documents =
          maps(
              new YamlPropertySourceLoader()
                  .load(entry.key(), new ByteArrayResource(entry.bytes())));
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
      throw invalid(entry.key(), "is not valid YAML: " + reason);
    }
    for (Map<String, Object> values : documents) {
      // Spring puts a document that is a scalar or a list under the name "document".
      if (!values.isEmpty()
          && values.keySet().stream().allMatch(name -> name.matches("document(\\[.*)?"))
          && !entry.text().contains("document")) {
        throw invalid(entry.key(), "is not a YAML mapping of names to values");
      }
    }
    return documents;
  }

  private static List<Map<String, Object>> maps(List<PropertySource<?>> documents) {
    List<Map<String, Object>> maps = new ArrayList<>();
    for (PropertySource<?> document : documents) {
      Map<String, Object> values = new LinkedHashMap<>();
      for (String name : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
        values.put(name, Objects.requireNonNullElse(document.getProperty(name), ""));
      }
      maps.add(values);
    }
    return maps;
  }

  /// Removes a property in any spelling, and returns the elements of its list.
  private List<String> remove(Map<String, Object> document, ConfigurationPropertyName list) {
    List<String> elements = new ArrayList<>();
    for (String key : List.copyOf(document.keySet())) {
      var name = ConfigurationPropertyName.adapt(key, '.');
      if (list.equals(name)
          || (list.isParentOf(name)
              && name.getLastElement(ConfigurationPropertyName.Form.ORIGINAL).matches("[0-9]+"))) {
        Stream.of(placeholders.apply(String.valueOf(document.remove(key))).split(",", -1))
            .map(String::strip)
            .filter(element -> !element.isEmpty())
            .forEach(elements::add);
      }
    }
    return elements;
  }

  private record Conditions(List<String> profiles, List<String> old, List<String> platforms) {}

  private boolean holds(Conditions conditions, String location) {
    // In the old form, "a,!b" means a and not b.
    List<String> exclusions = conditions.old().stream().filter(it -> it.startsWith("!")).toList();
    List<String> others = conditions.old().stream().filter(it -> !it.startsWith("!")).toList();
    try {
      return matchesAny(conditions.profiles())
          && matchesAny(others)
          && exclusions.stream().map(List::of).allMatch(this::matchesAny)
          && conditions.platforms().stream()
              .allMatch(it -> it.replace('-', '_').equalsIgnoreCase(platform.name()));
    } catch (IllegalArgumentException e) {
      throw invalid(location, "has an invalid condition: " + e.getMessage());
    }
  }

  private boolean matchesAny(List<String> expressions) {
    return expressions.isEmpty()
        || Profiles.of(expressions.toArray(String[]::new)).matches(profiles::contains);
  }

  private static IllegalArgumentException invalid(String key, String problem) {
    return new IllegalArgumentException("the value of the key " + key + " " + problem);
  }
}
