package org.consulkv.protocol.socket;

import org.consulkv.net.Ascii;
import org.consulkv.net.HostPort;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;

/// The parsed address of an agent.
///
/// @param scheme `http` or `https`; `http` for unix sockets
/// @param host a host name or IP address without brackets, or the path of a unix socket
/// @param port 0 for a unix socket
/// @param authority host and port as they appear in URLs
/// @param prefix the path that precedes `/v1` behind a reverse proxy; empty or starting with `/`
/// @param userInfo `user:password` as in the URL, or empty
public record AgentAddress(
    String scheme,
    String host,
    int port,
    String authority,
    boolean unix,
    String prefix,
    String userInfo) {
  public static final String DEFAULT = "127.0.0.1:8500";

  public static AgentAddress parse(String address, boolean tls) {
    String rest = address.isEmpty() ? DEFAULT : address;
    String scheme = tls ? "https" : "http";
    int mark = rest.indexOf("://");
    if (mark >= 0) {
      String givenScheme = rest.substring(0, mark);
      rest = rest.substring(mark + 3);
      switch (givenScheme) {
        case "unix" -> {
          return new AgentAddress("http", rest, 0, PercentEncoding.query(rest), true, "", "");
        }
        case "https" -> scheme = "https";
        case "http" -> {}
        default ->
            throw new ClientError(
                "Unknown protocol scheme: " + givenScheme + "; expected http, https or unix");
      }
    }
    while (rest.endsWith("/")) {
      rest = rest.substring(0, rest.length() - 1);
    }
    return split(scheme, rest);
  }

  private static AgentAddress split(String scheme, String rest) {
    int slash = rest.indexOf('/');
    String prefix = slash < 0 ? "" : rest.substring(slash);
    if (prefix.indexOf('@') >= 0) { // the message must not show what may be a password
      throw new ClientError(
          "invalid address: write / in a password as %2F, and @ in a path as %40");
    }
    int at = rest.lastIndexOf('@');
    String authority = rest.substring(at + 1, rest.length() - prefix.length());
    if (prefix.indexOf('?') >= 0 || prefix.indexOf('#') >= 0 || prefix.indexOf(' ') >= 0) {
      throw new ClientError("invalid path in address \"" + authority + prefix + "\"");
    }
    try {
      HostPort target = HostPort.parse(authority, scheme.equals("https") ? 443 : 80);
      String userInfo = at < 0 ? "" : rest.substring(0, at);
      return new AgentAddress(
          scheme, target.host(), target.port(), authority, false, prefix, userInfo);
    } catch (IllegalArgumentException e) {
      throw new ClientError("invalid port in address \"" + authority + "\"");
    }
  }

  public boolean tls() {
    return scheme.equals("https");
  }

  public HostPort hostPort() {
    return new HostPort(host, port);
  }

  /// `host:port`, or the path of a unix socket.
  public String peer() {
    return unix ? host : hostPort().toString();
  }

  /// The value of the header `Host`.
  public String hostHeader() {
    return unix ? "localhost" : authority;
  }

  /// Whether credentials for this address may go to the other one.
  public boolean isSameHost(AgentAddress other) {
    return unix == other.unix && Ascii.same(host, other.host);
  }
}
