package org.consulkv.net;

/// A host with a port, as in `host:port`. The host is a name or an IP address; IPv6 addresses are
/// in brackets.
///
/// @param host without brackets; empty for the local machine
public record HostPort(String host, int port) {
  /// @throws IllegalArgumentException with Go's message
  public static HostPort parse(String text) {
    int colon = text.lastIndexOf(':');
    boolean bracketed = text.startsWith("[");
    int hostEnd = bracketed ? text.indexOf(']') : colon;
    if (colon < 0 || (bracketed && colon != hostEnd + 1)) {
      throw new IllegalArgumentException("address " + text + ": missing port in address");
    }
    String host = bracketed ? text.substring(1, hostEnd) : text.substring(0, colon);
    if (!bracketed && host.indexOf(':') >= 0) {
      throw new IllegalArgumentException("address " + text + ": too many colons in address");
    }
    return new HostPort(host, port(text.substring(colon + 1)));
  }

  /// Like [#parse(String)], but the port is optional: also accepts `host`, `fd00::1` and
  /// `[fd00::1]`.
  public static HostPort parse(String text, int defaultPort) {
    int colon = text.indexOf(':');
    if (text.startsWith("[") && text.endsWith("]")) {
      return new HostPort(text.substring(1, text.length() - 1), defaultPort);
    }
    if (colon < 0 || (!text.startsWith("[") && text.indexOf(':', colon + 1) >= 0)) {
      return new HostPort(text, defaultPort);
    }
    return parse(text);
  }

  private static int port(String text) {
    try {
      int port = Integer.parseInt(text);
      if (port >= 0 && port <= 65535) {
        return port;
      }
    } catch (NumberFormatException _) {
      throw new IllegalArgumentException("lookup tcp/" + text + ": unknown port");
    }
    throw new IllegalArgumentException("address " + text + ": invalid port");
  }

  /// Returns `host:port`, with brackets if the host contains colons.
  @Override
  public String toString() {
    return AddressFormat.hostPort(host, port);
  }
}
