package org.consulkv.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;

/// One location `consul-kv:` of `spring.config.import`, with its settings.
///
/// Threading: immutable.
final class ConfigImport extends ConfigDataResource {
  final ConfigLayout layout;
  final ConfigDocuments documents;
  final ClientSettings client;

  /// False if the starter is switched off.
  final boolean isEnabled;

  /// Whether the application must not start without the keys.
  final boolean isRequired;

  final boolean isWatched;

  ConfigImport(
      ConfigLayout layout,
      ConfigDocuments documents,
      ClientSettings client,
      boolean isEnabled,
      boolean isRequired,
      boolean isWatched) {
    this.layout = layout;
    this.documents = documents;
    this.client = client;
    this.isEnabled = isEnabled;
    this.isRequired = isRequired;
    this.isWatched = isWatched;
  }

  /// Spring Boot loads equal resources only once.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ConfigImport that && toString().equals(that.toString());
  }

  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  @Override
  public String toString() {
    return ConfigResolver.PREFIX + String.join(";", layout.prefixes());
  }
}
