package org.consulkv.client;

import org.jspecify.annotations.Nullable;

/// A setting from which no record can be made.
///
/// The message is for the application. It can contain parts of a value: the names within JSON, and
/// the text of the exception that a record's constructor has thrown.
final class InvalidSetting extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final String path;
  private final String summary;

  /// @param path a key, a folder, or a key followed by the names of parts of its value
  InvalidSetting(String path, String message) {
    this(path, message, null);
  }

  /// @param failure has the exception of a constructor as its cause
  InvalidSetting(String path, String summary, @Nullable Throwable failure) {
    super(failure == null ? summary : summary + ": " + failure.getCause(), failure);
    this.path = path;
    this.summary = summary;
  }

  /// Whether the setting is this key, or a part of its value.
  boolean isIn(KvEntry entry) {
    return !entry.key().endsWith("/")
        && (path.equals(entry.key())
            || (path.startsWith(entry.key() + "/") && !entry.text().isBlank()));
  }

  /// Returns a reason without any part of a value.
  ///
  /// @param key the one that the setting [is in][#isIn]; empty for none
  String publicReason(String key) {
    return key.isEmpty() || key.equals(path) ? summary : "a part of " + key + " is invalid";
  }
}
