package org.consulkv.config.security;

import java.nio.file.Path;
import java.util.Optional;
import org.consulkv.config.source.ConfigValues;

/// The keys `secure` and `secure_join`.
public record SecureConfig(boolean enabled, Optional<Path> joinFile) {
  public static SecureConfig of(ConfigValues values) {
    Optional<Path> joinFile = values.optionalText("secure_join").map(Path::of);
    return new SecureConfig(values.flag("secure") || joinFile.isPresent(), joinFile);
  }
}
