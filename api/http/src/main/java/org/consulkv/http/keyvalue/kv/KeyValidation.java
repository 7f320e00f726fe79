package org.consulkv.http.keyvalue.kv;

import java.util.Optional;
import org.consulkv.net.Ascii;

/// The rules for key names that `disable_kv_key_validation = false` switches on.
public final class KeyValidation {
  private static final String PREFIX = "/v1/kv/";

  private KeyValidation() {}

  /// Returns the error for a request to `/v1/kv` with an invalid key; empty for all others.
  ///
  /// @param path percent-decoded once
  public static Optional<String> error(String path) {
    if (!path.startsWith(PREFIX)) {
      return Optional.empty();
    }
    String key = path.substring(PREFIX.length());
    if (!key.equals(key.strip())) {
      return Optional.of("invalid key name: it starts or ends with white space");
    }
    // A program that uses the key as a path may decode it again.
    String decoded = Ascii.lower(key).replace("%2e", ".").replace("%2f", "/");
    return ("/" + decoded + "/").contains("/../")
        ? Optional.of("invalid key name: path traversal with \"..\" is not allowed")
        : Optional.empty();
  }
}
