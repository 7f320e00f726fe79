package org.consulkv.base.text;

import java.util.regex.Pattern;

/// Keeps the URLs of webhooks out of messages. The path of such a URL is its password.
public final class SecretUrls {
  private static final Pattern WELL_FORMED =
      Pattern.compile(
          "(?s)https?://([^/?#]*@)?(\\[[^\\]/]+]|[^/?#:@\\s]+)(:[0-9]{0,5})?([/?#].*)?");

  private SecretUrls() {}

  /// Whether it has the scheme `http` or `https`, a host, and a numeric port if any.
  public static boolean isWellFormed(String url) {
    return WELL_FORMED.matcher(url).matches();
  }

  /// Leaves only the scheme, the host and the port of each URL in a text.
  public static String redact(String text) {
    return text.replaceAll("://[^\\s\"]*@", "://")
        .replaceAll("(://[^\\s\"/?]*)[/?][^\\s\"]+", "$1/...");
  }
}
