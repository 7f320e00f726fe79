package org.consulkv.base.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/// `application/x-www-form-urlencoded`, the format of OAuth's queries and request bodies.
public final class FormEncoding {
  private FormEncoding() {}

  public static String encode(Map<String, String> parameters) {
    StringJoiner form = new StringJoiner("&");
    parameters.forEach((name, value) ->
        form.add(URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8)));
    return form.toString();
  }

  /// Returns the first value of each parameter.
  ///
  /// @throws IllegalArgumentException if an escape sequence is malformed
  public static Map<String, String> decode(String form) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (String pair : form.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      parameters.putIfAbsent(
          URLDecoder.decode(parts[0], UTF_8),
          parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
    }
    return parameters;
  }

  /// Appends parameters to a URL, which may already have a query.
  public static String appendTo(String url, Map<String, String> parameters) {
    return url + (url.contains("?") ? "&" : "?") + encode(parameters);
  }
}
