package org.consulkv.base.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.consulkv.base.text.AddressFormat;
import org.consulkv.base.text.HostPort;

/// A forward proxy that speaks HTTP.
///
/// @param authorization the value of `Proxy-Authorization`; empty for none
public record HttpProxy(HostPort address, String authorization) {
  /// The limit for the status line and headers of the response to [#connectRequest].
  public static final int MAX_RESPONSE_BYTES = 16 << 10;

  /// The header line with the credentials, including its line break; empty without credentials.
  public String authorizationLine() {
    return authorization.isEmpty() ? "" : "Proxy-Authorization: " + authorization + "\r\n";
  }

  /// The request for a tunnel (RFC 9110, section 9.3.6).
  public byte[] connectRequest(HostPort target) {
    String to = AddressFormat.hostPort(target.host(), target.port());
    return ("CONNECT " + to + " HTTP/1.1\r\nHost: " + to + "\r\n" + authorizationLine() + "\r\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  /// Whether the tunnel is open. Call it after each byte, so that nothing of the tunnel is
  /// consumed.
  ///
  /// @param response the response to [#connectRequest] so far
  /// @throws IOException if the proxy refuses the tunnel
  public static boolean isConnected(StringBuilder response) throws IOException {
    if (response.length() > MAX_RESPONSE_BYTES) {
      throw new IOException("proxyconnect: the response of the proxy is too long");
    }
    int tail = Math.max(0, response.length() - 3);
    if (response.indexOf("\n\r\n", tail) < 0 && response.indexOf("\n\n", tail) < 0) {
      return false;
    }
    String status = response.substring(0, response.indexOf("\n")).strip();
    if (!status.matches("HTTP/1\\.[01] 2\\d\\d( .*)?")) {
      throw new IOException("proxyconnect: the proxy answered " + status);
    }
    return true;
  }

  /// Omits the credentials.
  @Override
  public String toString() {
    return AddressFormat.hostPort(address.host(), address.port());
  }
}
