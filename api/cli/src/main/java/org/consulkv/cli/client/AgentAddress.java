package org.consulkv.cli.client;

import org.consulkv.base.text.HostPort;

/// The parsed address of an agent.
///
/// @param scheme `http` or `https`; `http` for unix sockets
/// @param host a host name or IP address without brackets, or the path of a unix socket
/// @param port 0 for a unix socket
/// @param authority host and port as they appear in URLs
record AgentAddress(String scheme, String host, int port, String authority, boolean unix) {

  static AgentAddress parse(String address, boolean tls) {
    String rest = address.isEmpty() ? ClientConfig.DEFAULT_ADDRESS : address;
    String scheme = tls ? "https" : "http";
    int mark = rest.indexOf("://");
    if (mark >= 0) {
      String givenScheme = rest.substring(0, mark);
      rest = rest.substring(mark + 3);
      switch (givenScheme) {
        case "unix" -> {
          return new AgentAddress("http", rest, 0, PercentEncoding.query(rest), true);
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

  private static AgentAddress split(String scheme, String authority) {
    try {
      HostPort target = HostPort.parse(authority, scheme.equals("https") ? 443 : 80);
      return new AgentAddress(scheme, target.host(), target.port(), authority, false);
    } catch (IllegalArgumentException e) {
      throw new ClientError("invalid port in address \"" + authority + "\"");
    }
  }
}
