package org.consulkv.server.discovery.catalog;

import java.util.Map;
import java.util.Optional;
import org.consulkv.net.Ascii;

/// Validates the metadata of services and nodes.
public final class MetaValidator {
  private static final int PAIRS = 64;
  private static final int KEY_CHARACTERS = 128;
  private static final int VALUE_CHARACTERS = 512;
  private static final String RESERVED = "consul-";

  private MetaValidator() {}

  /// Returns Consul's error message; empty if the metadata is valid.
  public static Optional<String> problem(Map<String, String> meta) {
    return problem(meta, false);
  }

  /// Returns Consul's error message; empty if the metadata is valid.
  ///
  /// @param allowReserved whether keys may have the prefix that Consul reserves for itself
  public static Optional<String> problem(Map<String, String> meta, boolean allowReserved) {
    if (meta.size() > PAIRS) {
      return Optional.of("Node metadata cannot contain more than 64 key/value pairs");
    }
    for (Map.Entry<String, String> pair : meta.entrySet()) {
      Optional<String> problem = problem(pair.getKey(), pair.getValue(), allowReserved);
      if (problem.isPresent()) {
        String shown = "('" + pair.getKey() + "', '" + pair.getValue() + "'): ";
        return Optional.of("Couldn't load metadata pair " + shown + problem.get());
      }
    }
    return Optional.empty();
  }

  private static Optional<String> problem(String key, String value, boolean allowReserved) {
    if (key.isEmpty()) {
      return Optional.of("Key cannot be blank");
    }
    for (int i = 0; i < key.length(); i++) {
      if (!isAllowedInKeys(key.charAt(i))) {
        return Optional.of("Key contains invalid characters");
      }
    }
    if (key.length() > KEY_CHARACTERS) {
      return Optional.of("Key is too long (limit: 128 characters)");
    }
    if (!allowReserved && key.startsWith(RESERVED)) {
      return Optional.of("Key prefix 'consul-' is reserved for internal use");
    }
    return value.length() > VALUE_CHARACTERS
        ? Optional.of("Value is too long (limit: 512 characters)")
        : Optional.empty();
  }

  private static boolean isAllowedInKeys(int c) {
    return Ascii.isLetterOrDigit(c) || c == '-' || c == '_';
  }
}
