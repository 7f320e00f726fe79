package org.consulkv.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The keys of an import and their precedence, in the layout that the reference of Spring Cloud
/// Consul describes under "Distributed Configuration with Consul".
///
/// A location is a folder with its final slash in the format `KEY_VALUE`, and otherwise a key.
///
/// @param contexts the folders, or the files without their extension, from the lowest precedence to
///   the highest; without a profile and a final slash
/// @param profiles those that have their own variant of each context
/// @param separator between a context and a profile
/// @param dataKey the key of the document in each folder
/// @param profilesWin whether each variant for a profile overrides all contexts, and not only its
///   own and the earlier ones
record ConfigLayout(
    List<String> contexts,
    List<String> profiles,
    String separator,
    Format format,
    String dataKey,
    boolean profilesWin) {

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

  /// Returns the locations from the lowest precedence to the highest.
  List<String> locations() {
    List<String> locations = new ArrayList<>();
    List<String> winners = new ArrayList<>();
    for (String context : contexts) {
      List<String> endings = endings(".yml", ".yaml", ".properties");
      endings.forEach(ending -> locations.add(context + ending));
      for (String ending : endings) {
        for (String profile : profiles) {
          separators()
              .forEach(
                  it -> (profilesWin ? winners : locations).add(context + it + profile + ending));
        }
      }
    }
    return Stream.concat(locations.stream(), winners.stream()).distinct().toList();
  }

  /// Returns the prefixes that contain all keys. Their order is part of the name of the saved
  /// state, so it must not change.
  List<String> prefixes() {
    List<String> prefixes = new ArrayList<>();
    for (String it : separators()) {
      for (String context : contexts) {
        prefixes.add(prefixOf(context));
        profiles.forEach(profile -> prefixes.add(prefixOf(context + it + profile)));
      }
    }
    return prefixes.stream().distinct().toList();
  }

  /// Returns the prefix of the most specific context, which is usually the application's own.
  String mainPrefix() {
    return prefixOf(contexts.getLast());
  }

  private List<String> endings(String... extensions) {
    return switch (format) {
      case KEY_VALUE -> List.of("/");
      case YAML, PROPERTIES -> List.of("/" + dataKey);
      case FILES -> List.of(extensions);
    };
  }

  private List<String> separators() {
    return format == Format.FILES ? List.of("-", separator) : List.of(separator);
  }

  private String prefixOf(String name) {
    return name + (format == Format.FILES ? "." : "/");
  }
}
