package org.consulkv.cli.client;

/// A request that failed or was answered with an unexpected status. The message names the request
/// and the reason.
public final class ClientError extends RuntimeException {
  private final boolean refusal;

  public ClientError(String message) {
    this(message, false);
  }

  ClientError(String message, boolean refusal) {
    super(message, null, false, false);
    this.refusal = refusal;
  }

  /// Whether a limit has refused the request, with status 429.
  public boolean isRefusal() {
    return refusal;
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}
