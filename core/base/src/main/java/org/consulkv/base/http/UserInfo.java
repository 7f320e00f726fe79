package org.consulkv.base.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// The part `user:password` of a URL.
public final class UserInfo {
  private UserInfo() {}

  /// Returns the value of the header for basic authentication (RFC 7617).
  public static String basicAuthorization(String userInfo) {
    String plain = decode(userInfo);
    String pair = userInfo.contains(":") ? plain : plain + ":";
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
  }

  /// Decodes percent escapes. A percent sign that starts none stands for itself.
  static String decode(String text) {
    String escaped = text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
    return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
  }
}
