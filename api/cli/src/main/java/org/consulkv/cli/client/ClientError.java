package org.consulkv.cli.client;

/// A request that failed or was answered with an unexpected status. The message names the request
/// and the reason.
public final class ClientError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ClientError(String message) {
    super(message, null, false, false);
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}
