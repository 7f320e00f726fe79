package org.consulkv.simulator.http;

import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.base.binary.Bytes;

/// A request to the HTTP API.
///
/// @param target the path and the query
public record Request(String method, String target, SortedMap<String, String> headers, Bytes body) {
  static final String TOKEN = "X-Consul-Token";

  public static Request get(String target) {
    return new Request("GET", target, new TreeMap<>(), Bytes.EMPTY);
  }

  public static Request put(String target, String body) {
    return put(target, Bytes.utf8(body));
  }

  public static Request put(String target, Bytes body) {
    return new Request("PUT", target, new TreeMap<>(), body);
  }

  public static Request post(String target) {
    return new Request("POST", target, new TreeMap<>(), Bytes.EMPTY);
  }

  public static Request post(String target, String body) {
    return new Request("POST", target, new TreeMap<>(), Bytes.utf8(body));
  }

  public static Request delete(String target) {
    return new Request("DELETE", target, new TreeMap<>(), Bytes.EMPTY);
  }

  public Request withHeader(String name, String value) {
    var changed = new TreeMap<>(headers);
    changed.put(name, value);
    return new Request(method, target, changed, body);
  }

  /// Replaces the token of the caller.
  public Request withToken(String secret) {
    return withHeader(TOKEN, secret);
  }

  @Override
  public String toString() {
    return method + " " + target + " " + Reply.excerpt(body);
  }
}
