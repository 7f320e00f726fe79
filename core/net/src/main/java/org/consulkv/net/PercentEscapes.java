package org.consulkv.net;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/// Percent escapes in text that must not be refused.
public final class PercentEscapes {
  private PercentEscapes() {}

  /// Decodes escapes as UTF-8. A percent sign that starts none stands for itself.
  public static String decode(String text) {
    String escaped = text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
    return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
  }
}
