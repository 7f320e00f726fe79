package org.consulkv.consulrpc.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import org.consulkv.base.binary.Bytes;

/// A request to the HTTP API. Everything that a caller has chosen is percent-encoded, so it cannot
/// add parameters.
///
/// Threading: confined to one thread.
public final class HttpEquivalent {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /// The memory of a parameter after the API has parsed it.
  private static final int PARAMETER_BYTES = 64;

  private final String method;
  private final StringBuilder path;
  private final StringBuilder query = new StringBuilder();
  private int parameters;
  private String token = "";
  private String node = "";
  private String client = "";
  private Bytes body = Bytes.EMPTY;

  private HttpEquivalent(String method, String path) {
    this.method = method;
    this.path = new StringBuilder(path);
  }

  /// @param path a constant; [#named] appends the caller's part
  public static HttpEquivalent get(String path) {
    return new HttpEquivalent("GET", path);
  }

  public static HttpEquivalent put(String path) {
    return new HttpEquivalent("PUT", path);
  }

  public static HttpEquivalent post(String path) {
    return new HttpEquivalent("POST", path);
  }

  public static HttpEquivalent delete(String path) {
    return new HttpEquivalent("DELETE", path);
  }

  /// Appends a name or key to the path.
  public HttpEquivalent named(String name) {
    return named(Bytes.utf8(name));
  }

  /// Appends a key, which need not be text.
  public HttpEquivalent named(Bytes name) {
    encode(name.shared(), path);
    return this;
  }

  /// Adds a parameter, unless its value is empty.
  public HttpEquivalent with(String name, String value) {
    return value.isEmpty() ? this : always(name, value);
  }

  /// Adds a parameter without a value, if `set`.
  public HttpEquivalent with(String name, boolean set) {
    return set ? always(name, "") : this;
  }

  /// Adds a parameter, even if its value is empty.
  public HttpEquivalent always(String name, String value) {
    parameters++;
    query.append(query.isEmpty() ? '?' : '&').append(name).append('=');
    encode(value.getBytes(UTF_8), query);
    return this;
  }

  /// @param secret empty for the anonymous token; the server's default token never applies
  public HttpEquivalent token(String secret) {
    token = secret;
    return this;
  }

  /// Names the agent and its client, which prepared queries sort by. Either may be empty.
  public HttpEquivalent from(String agentNode, String clientIp) {
    node = agentNode;
    client = clientIp;
    return this;
  }

  public HttpEquivalent body(Bytes content) {
    body = content;
    return this;
  }

  private static void encode(byte[] text, StringBuilder out) {
    for (byte each : text) {
      if (each == '/' || each == '-' || (each > 0 && Character.isLetterOrDigit(each))) {
        out.append((char) each);
      } else {
        HEX.toHexDigits(out.append('%'), each);
      }
    }
  }

  /// The estimated memory of this request while the API answers it, which keeps several forms of
  /// its target.
  public long memoryBytes() {
    return 3L * (path.length() + query.length() + token.length())
        + (long) PARAMETER_BYTES * parameters
        + body.length();
  }

  String method() {
    return method;
  }

  /// The path and the query.
  public String target() {
    return path.toString() + query;
  }

  List<String> headers() {
    return List.of("X-Consul-Token", token, "X-Forwarded-For", client);
  }

  String node() {
    return node;
  }

  Bytes body() {
    return body;
  }
}
