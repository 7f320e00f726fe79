package org.consulkv.checks.definition;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.base.text.Splitter;
import org.consulkv.net.Ascii;
import org.consulkv.net.HostPort;

/// The URL of an HTTP check, parsed as leniently as by Go's clients: characters that are invalid in
/// a path are escaped, and the query is sent unchanged.
///
/// @param tls whether the scheme is `https`
/// @param authority host and port as written, for the `Host` header
/// @param path for the request line; starts with `/`
/// @param query with its `?`, or empty
/// @param userInfo `user:password` as written, or empty
public record HttpTarget(
    boolean tls, HostPort hostPort, String authority, String path, String query, String userInfo) {
  private static final String PUNCTUATION_OF_PATHS = "-_.~$&+,/:;=@!'()*[]";
  private static final String NOT_IN_HOSTS = " \"<>\\^`{|}";

  /// @throws IllegalArgumentException if the URL is invalid, with Go's message
  public static HttpTarget parse(String url) {
    try {
      return of(url);
    } catch (MalformedUrlException e) {
      throw new IllegalArgumentException(
          "parse \"" + SecretUrls.withoutCredentials(url) + "\": " + e.getMessage(), e);
    }
  }

  /// Resolves a `Location` header.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public HttpTarget resolve(String location) {
    try {
      return of(absolute(withoutFragment(location)));
    } catch (MalformedUrlException e) {
      throw new IllegalArgumentException(
          "failed to parse Location header \""
              + SecretUrls.withoutCredentials(location)
              + "\": "
              + e.getMessage(),
          e);
    }
  }

  /// The target in the request line.
  public String pathAndQuery() {
    return path + query;
  }

  /// RFC 3986, section 5.2.2.
  private String absolute(String reference) {
    String scheme = tls ? "https:" : "http:";
    String origin = scheme + "//" + (userInfo.isEmpty() ? "" : userInfo + "@") + authority;
    if (!schemeOf(reference).isEmpty()) {
      return reference;
    } else if (reference.startsWith("//")) {
      return scheme + reference;
    } else if (reference.isEmpty()) {
      return origin + path + query;
    } else if (reference.startsWith("?")) {
      return origin + path + reference;
    }
    int queryAt = reference.indexOf('?');
    String newPath = queryAt < 0 ? reference : reference.substring(0, queryAt);
    String newQuery = queryAt < 0 ? "" : reference.substring(queryAt);
    String merged =
        newPath.startsWith("/") ? newPath : path.substring(0, path.lastIndexOf('/') + 1) + newPath;
    return origin + withoutDots(merged) + newQuery;
  }

  private static String withoutDots(String path) {
    var kept = new StringBuilder();
    for (String segment : Splitter.split(path.substring(1), '/')) {
      if (segment.equals("..")) {
        kept.setLength(Math.max(0, kept.lastIndexOf("/")));
      } else if (!segment.equals(".")) {
        kept.append('/').append(segment);
      }
    }
    return kept + (path.endsWith("/.") || path.endsWith("/..") ? "/" : "");
  }

  private static HttpTarget of(String url) throws MalformedUrlException {
    if (url.chars().anyMatch(c -> c < ' ' || c == 0x7f)) {
      throw new MalformedUrlException("net/url: invalid control character in URL");
    }
    String scheme = schemeOf(url);
    boolean tls = scheme.equals("https");
    if (!tls && !scheme.equals("http")) {
      throw new IllegalArgumentException("unsupported protocol scheme \"" + scheme + "\"");
    }
    String rest = withoutFragment(url).substring(scheme.length() + 1);
    if (!rest.startsWith("//")) {
      throw new IllegalArgumentException("http: no Host in request URL");
    }
    int queryAt = rest.indexOf('?');
    String query = queryAt < 0 ? "" : rest.substring(queryAt);
    String beforeQuery = queryAt < 0 ? rest : rest.substring(0, queryAt);
    int pathAt = beforeQuery.indexOf('/', 2);
    String path = pathAt < 0 ? "/" : escaped(beforeQuery.substring(pathAt));
    String authority = beforeQuery.substring(2, pathAt < 0 ? beforeQuery.length() : pathAt);
    int at = authority.lastIndexOf('@');
    String host = authority.substring(at + 1);
    String userInfo = at < 0 ? "" : authority.substring(0, at);
    return new HttpTarget(tls, hostPort(host, tls), host, path, query, userInfo);
  }

  private static String withoutFragment(String url) {
    int fragment = url.indexOf('#');
    return fragment < 0 ? url : url.substring(0, fragment);
  }

  /// The scheme in lower case; empty if there is none.
  private static String schemeOf(String url) {
    int colon = url.indexOf(':');
    String scheme = colon < 0 ? "" : url.substring(0, colon);
    return scheme.matches("[A-Za-z][A-Za-z0-9+.-]*") ? Ascii.lower(scheme) : "";
  }

  private static HostPort hostPort(String host, boolean tls) throws MalformedUrlException {
    if (host.isEmpty()) {
      throw new IllegalArgumentException("http: no Host in request URL");
    }
    for (int i = 0; i < host.length(); i++) {
      if (NOT_IN_HOSTS.indexOf(host.charAt(i)) >= 0) {
        throw new MalformedUrlException(
            "invalid character \"" + host.charAt(i) + "\" in host name");
      }
    }
    if (host.startsWith("[") && host.indexOf(']') < 0) {
      throw new MalformedUrlException("missing ']' in host");
    }
    int colon = host.lastIndexOf(':');
    boolean hasPort = colon > host.lastIndexOf(']');
    String port = hasPort ? host.substring(colon + 1) : "";
    if (!port.matches("[0-9]*")) {
      throw new MalformedUrlException("invalid port \":" + port + "\" after host");
    }
    String name = hasPort ? host.substring(0, colon) : host;
    // RFC 6874: a URL escapes the percent sign before the zone of an IPv6 address.
    return HostPort.parse(
        name.replace("%25", "%") + ":" + (port.isEmpty() ? (tls ? "443" : "80") : port));
  }

  /// Keeps a path unchanged if all of its characters are allowed, otherwise escapes it completely.
  private static String escaped(String path) throws MalformedUrlException {
    byte[] plain = unescaped(path);
    if (path.chars().allMatch(c -> c == '%' || mayBeInPath(c))) {
      return path;
    }
    StringBuilder escaped = new StringBuilder();
    for (byte each : plain) {
      if (mayBeInPath(each)) {
        escaped.append((char) each);
      } else {
        escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
      }
    }
    return escaped.toString();
  }

  private static boolean mayBeInPath(int c) {
    return Ascii.isLetterOrDigit(c) || PUNCTUATION_OF_PATHS.indexOf(c) >= 0;
  }

  private static byte[] unescaped(String path) throws MalformedUrlException {
    byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream plain = new ByteArrayOutputStream(bytes.length);
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] != '%') {
        plain.write(bytes[i]);
        continue;
      }
      int high = i + 1 < bytes.length ? Character.digit(bytes[i + 1], 16) : -1;
      int low = i + 2 < bytes.length ? Character.digit(bytes[i + 2], 16) : -1;
      if (high < 0 || low < 0) {
        int end = Math.min(bytes.length, i + 3);
        String escape = new String(bytes, i, end - i, StandardCharsets.UTF_8);
        throw new MalformedUrlException("invalid URL escape \"" + escape + "\"");
      }
      plain.write(high << 4 | low);
      i += 2;
    }
    return plain.toByteArray();
  }

  private static final class MalformedUrlException extends Exception {
    MalformedUrlException(String message) {
      super(message, null, false, false);
    }
  }
}
