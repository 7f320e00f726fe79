package org.consulkv.config;

import java.nio.file.Path;
import java.util.Optional;

/// The keys `secure` and `secure_join`.
public record SecureConfig(boolean enabled, Optional<Path> joinFile) {
  static SecureConfig of(ConfigValues values) {
    Optional<Path> joinFile = values.optionalText("secure_join").map(Path::of);
    return new SecureConfig(values.flag("secure") || joinFile.isPresent(), joinFile);
  }
}
