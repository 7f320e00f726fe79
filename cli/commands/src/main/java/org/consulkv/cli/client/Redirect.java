package org.consulkv.cli.client;

import org.consulkv.net.Ascii;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.socket.AgentAddress;

/// The destination of a request: a URL, or where any number of redirects have led.
///
/// @param location the path and query on that server
record Redirect(AgentAddress server, String location) {

  static boolean isRedirect(int status) {
    return status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
  }

  /// Parses a URL. Without a scheme, it is one of HTTP.
  ///
  /// @throws ClientError if it is malformed
  static Redirect parse(String url) {
    String reference = before(url, '#');
    String origin = reference.replaceFirst("(?s)^((?:[^/?]*//)?[^/?]*).*", "$1");
    String rest = PercentEncoding.target(reference.substring(origin.length()));
    int schemeEnd = Math.max(0, origin.indexOf("://"));
    return new Redirect(
        AgentAddress.parse(
            Ascii.lower(origin.substring(0, schemeEnd)) + origin.substring(schemeEnd), false),
        rest.startsWith("/") ? rest : "/" + rest);
  }

  /// Resolves the header `Location` of a response from here.
  ///
  /// @throws ClientError if it is malformed, or leads from HTTPS to HTTP
  Redirect resolve(String header) {
    String reference = before(header, '#').replace(" ", "%20");
    if (reference.chars().anyMatch(c -> c < ' ')) {
      throw new ClientError("malformed redirect");
    }
    if (reference.startsWith("//")) {
      reference = server.scheme() + ":" + reference;
    }
    if (!reference.matches("[A-Za-z][A-Za-z0-9+.-]*:.*")) {
      String path = before(location, '?');
      String base = reference.startsWith("?") ? path : path.substring(0, path.lastIndexOf('/') + 1);
      return new Redirect(server, reference.startsWith("/") ? reference : base + reference);
    }
    String lower = Ascii.lower(reference);
    if (!lower.startsWith("https://") && !(lower.startsWith("http://") && !server.tls())) {
      throw new ClientError(
          "refusing the redirect from " + server.scheme() + " to " + before(reference, '?'));
    }
    return parse(reference);
  }

  /// The URL without its query, which may contain a secret.
  @Override
  public String toString() {
    return server.scheme() + "://" + server.authority() + before(location, '?');
  }

  private static String before(String text, char mark) {
    int at = text.indexOf(mark);
    return at < 0 ? text : text.substring(0, at);
  }
}
