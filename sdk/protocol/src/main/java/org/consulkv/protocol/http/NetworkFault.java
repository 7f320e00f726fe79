package org.consulkv.protocol.http;

import java.io.EOFException;
import java.io.IOException;

/// Why a request got no response, as far as commands distinguish the causes.
public enum NetworkFault {
  /// The proxy is misconfigured, cannot be reached, or refuses a tunnel.
  PROXY,
  /// This user may not connect, for example to a unix socket.
  PERMISSION_DENIED,
  /// The host is unknown, or does not accept the connection.
  UNREACHABLE,
  /// The other side has closed or reset the connection.
  CLOSED,
  /// The Java client got no complete response in time.
  TIMEOUT,
  /// The server's certificate has expired, or is not valid yet.
  CERTIFICATE_EXPIRED,
  /// The server's certificate is not valid for the host.
  CERTIFICATE_NAME,
  /// The server's certificate is refused for another reason.
  CERTIFICATE_UNTRUSTED,
  /// Any other failure of TLS, also in loading its files, or as the response of a proxy.
  TLS,
  /// Any other cause, or there was a response.
  OTHER;

  public static boolean isClosed(IOException error) {
    String message = String.valueOf(error.getMessage());
    return error instanceof EOFException
        || message.contains("Connection reset")
        || message.contains("Broken pipe");
  }

  public boolean isTls() {
    return switch (this) {
      case CERTIFICATE_EXPIRED, CERTIFICATE_NAME, CERTIFICATE_UNTRUSTED, TLS -> true;
      default -> false;
    };
  }
}
