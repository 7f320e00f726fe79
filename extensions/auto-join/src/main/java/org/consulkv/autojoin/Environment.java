package org.consulkv.autojoin;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.collection.HashTables;

/// The environment variables of the process. An empty variable counts as not set.
final class Environment {
  private final Map<String, String> variables;

  Environment(Map<String, String> variables) {
    this.variables = HashTables.copyOf(variables);
  }

  /// Returns the first of these variables that is set.
  Optional<String> get(String... names) {
    for (String name : names) {
      String value = variables.getOrDefault(name, "");
      if (!value.isEmpty()) {
        return Optional.of(value);
      }
    }
    return Optional.empty();
  }

  boolean isTrue(String name) {
    return get(name).filter(value -> value.matches("(?i)true")).isPresent();
  }

  /// Returns a path, with the home directory in place of a leading `~`.
  Path path(String text) {
    String home = get("HOME").orElseGet(() -> System.getProperty("user.home"));
    return Path.of(text.startsWith("~/") ? home + text.substring(1) : text);
  }
}
