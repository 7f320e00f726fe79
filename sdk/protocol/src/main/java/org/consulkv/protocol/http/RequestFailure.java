package org.consulkv.protocol.http;

/// A request that got no response, or one with an unexpected status.
///
/// @param address the server as `host:port` or the path of a socket, without a password
/// @param tls whether the client used TLS
/// @param path starts with `/v1`
/// @param status [#NO_RESPONSE] or the status of the response
/// @param reason the body of the response, or the error of the network
/// @param message the text of the [ClientError]
public record RequestFailure(
    String address,
    boolean tls,
    String path,
    int status,
    FailureKind kind,
    NetworkFault fault,
    String reason,
    String message) {
  public static final int NO_RESPONSE = 0;

  /// Whether the request is malformed, or does not fit the state. Consul uses both 400 and 500.
  public boolean isInvalid() {
    return kind == FailureKind.BAD_REQUEST || kind == FailureKind.REFUSED;
  }

  /// Whether the path, or what it names, does not exist.
  public boolean isNotFound() {
    return kind == FailureKind.NOT_FOUND || status == 404;
  }
}
