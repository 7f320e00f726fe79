package org.consulkv.config.definition;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields of a service or check definition, independent of its source: a request body, a
/// configuration file, or a file in the data directory. Fields are read by their names in
/// configuration files, such as `enable_tag_override`. A missing field has the zero value of its
/// type.
///
/// @param <E> thrown for a field of the wrong type
public interface DefinitionFields<E extends Exception> {
  boolean has(String name) throws E;

  String text(String name) throws E;

  boolean flag(String name) throws E;

  int integer(String name) throws E;

  /// The value of a weight that a `weights` block omits: 0 in the API, 1 in configuration files.
  default int omittedWeight() {
    return 0;
  }

  Duration duration(String name) throws E;

  /// Null if missing.
  @Nullable List<String> texts(String name) throws E;

  /// Null if missing.
  @Nullable Map<String, String> textMap(String name) throws E;

  /// A map with lists of strings, such as HTTP headers.
  Map<String, List<String>> lists(String name) throws E;

  /// An object with any content, as JSON in the format of [JsonDocument]; empty if missing.
  String document(String name) throws E;

  /// Null if missing.
  @Nullable DefinitionFields<E> object(String name) throws E;

  /// An object that may be missing or, in formats that allow this, repeated.
  List<DefinitionFields<E>> blocks(String name) throws E;

  /// A list of objects.
  List<DefinitionFields<E>> objects(String name) throws E;

  /// A map whose keys are chosen by the user.
  Map<String, DefinitionFields<E>> objectMap(String name) throws E;

  /// Names are compared without case and underscores, so that `TLSSkipVerify` equals
  /// `tls_skip_verify`.
  static String normalizedName(String name) {
    StringBuilder normal = new StringBuilder(name.length());
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c != '_') {
        normal.append(c >= 'A' && c <= 'Z' ? (char) (c - 'A' + 'a') : c);
      }
    }
    return normal.toString();
  }
}
