package org.consulkv.login.server;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import org.consulkv.net.Ascii;

/// Parses the URLs that servers request for auth methods, both when a method is written and when a
/// login uses it. Errors do not repeat the URL, which may contain a password.
final class ProviderUrl {
  private static final int MAX_PORT = 65_535;

  private ProviderUrl() {}

  /// A URL that cannot be requested.
  static final class UnusableException extends IOException {
    /// Continues a sentence whose subject is the URL.
    final String reason;

    UnusableException(String reason) {
      super("the provider's URL " + reason);
      this.reason = reason;
    }
  }

  /// Drops a user name and password. They are never sent, but a stored method may have them.
  static URI parse(String text) throws UnusableException {
    URI url = reference(text);
    if (!hasScheme(url, "https") && !hasScheme(url, "http")) {
      throw new UnusableException("must start with https:// or http://");
    }
    String authority = String.valueOf(url.getRawAuthority());
    if (url.getHost() == null) {
      throw new UnusableException(
          authority.contains("_")
              ? "has an underscore in its host name; use another name or the IP address"
              : "has no valid host name and port");
    }
    if (url.getPort() == 0 || url.getPort() > MAX_PORT) {
      throw new UnusableException("has a port that is not from 1 to " + MAX_PORT);
    }
    return url.getRawUserInfo() == null ? url : reference(text.replaceFirst("//[^@]*@", "//"));
  }

  static void requireNoUser(String text) throws UnusableException {
    if (text.matches("(?s)([^/]*//)?[^/?#]*@.*")) {
      throw new UnusableException("must have no user name or password");
    }
  }

  /// Returns a URL in the form to which an absolute path can be appended.
  static String base(String text) throws UnusableException {
    URI url = parse(text);
    if (url.getRawQuery() != null || url.getRawFragment() != null) {
      throw new UnusableException("must have no query or fragment");
    }
    return url.toString().replaceFirst("/$", "");
  }

  /// Resolves a URL that the response from another one refers to.
  ///
  /// @throws IOException if it is unusable, or would give up TLS
  static URI follow(URI from, String location) throws IOException {
    // For a query alone, `resolve` drops the last segment of the path, unlike RFC 3986.
    String target = location.startsWith("?") ? from.getRawPath() + location : location;
    URI to;
    try {
      to = parse(from.resolve(reference(target)).toString());
    } catch (UnusableException e) {
      throw new IOException(from + " refers to a URL that " + e.reason, e);
    }
    if (hasScheme(from, "https") && !hasScheme(to, "https")) {
      throw new IOException(
          from + " refers to " + to + ", but servers never go from HTTPS to HTTP");
    }
    return to;
  }

  private static URI reference(String text) throws UnusableException {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw new UnusableException("is malformed: " + e.getReason());
    }
  }

  private static boolean hasScheme(URI url, String scheme) {
    return Ascii.same(String.valueOf(url.getScheme()), scheme);
  }
}
