package org.consulkv.net;

/// A forward proxy for HTTP requests.
///
/// @param userInfo `user:password` as in the URL; empty for none
public record HttpProxy(Protocol protocol, HostPort address, String userInfo) {
  /// The protocol between the client and the proxy.
  public enum Protocol {
    HTTP(80),
    HTTPS(443),
    SOCKS5(1080);

    final int defaultPort;

    Protocol(int defaultPort) {
      this.defaultPort = defaultPort;
    }
  }

  /// Whether the proxy reads and forwards a request. Otherwise it needs a [TunnelHandshake].
  ///
  /// @param tls whether the request's server uses TLS
  public boolean forwards(boolean tls) {
    return !tls && protocol != Protocol.SOCKS5;
  }

  /// The value of `Proxy-Authorization`; empty without credentials.
  public String authorization() {
    return userInfo.isEmpty() ? "" : UserInfo.basicAuthorization(userInfo);
  }

  /// The header line with the credentials, including its line break; empty without credentials.
  public String authorizationLine() {
    return userInfo.isEmpty() ? "" : "Proxy-Authorization: " + authorization() + "\r\n";
  }

  /// Omits the credentials.
  @Override
  public String toString() {
    return AddressFormat.hostPort(address.host(), address.port());
  }
}
