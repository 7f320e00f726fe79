package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.Collections;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;

/// A target is an encoded path with its query.
final class Targets {
  private Targets() {}

  static Request request(Transport agents, String method, String target) {
    int query = target.indexOf('?');
    if (query < 0) {
      return agents.request(method, target);
    }
    Request request = agents.request(method, target.substring(0, query));
    Collections.addAll(request.params(), target.substring(query + 1).split("&", -1));
    return request;
  }

  static Answer get(Transport agents, String target) {
    return Answer.to(request(agents, "GET", target));
  }

  static Answer put(Transport agents, String target, byte[] body) {
    return Answer.to(request(agents, "PUT", target).body(body));
  }

  /// Encodes a part of a path or a query; slashes remain. The names of the files in a
  /// [StateDirectory] depend on the exact result.
  static String encode(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x80 || (!Character.isLetterOrDigit(c) && "/-_.".indexOf(c) < 0)) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("%2F", "/");
      }
    }
    return text;
  }

  static String withQuery(String target, String parameters) {
    return target + (target.contains("?") ? "&" : "?") + parameters;
  }
}
