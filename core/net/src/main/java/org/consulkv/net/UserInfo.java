package org.consulkv.net;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// The part `user:password` of a URL.
public final class UserInfo {
  private UserInfo() {}

  /// Returns the value of the header for basic authentication (RFC 7617).
  public static String basicAuthorization(String userInfo) {
    String plain = PercentEscapes.decode(userInfo);
    String pair = userInfo.contains(":") ? plain : plain + ":";
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
  }
}
