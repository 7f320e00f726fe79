package org.consulkv.client;

import org.jspecify.annotations.Nullable;

/// A call failed. Expected outcomes, such as a missing key or a refused compare-and-set, are return
/// values.
public final class ConsulException extends RuntimeException {
  /// The cause of a failure.
  public enum Kind {
    /// No connection to the agent. The request was not sent.
    UNREACHABLE,
    /// No complete response within the timeout. A write may have been applied.
    TIMEOUT,
    /// The connection failed. A write may have been applied.
    CONNECTION_LOST,
    /// The thread was interrupted, and its interrupt status is set. A write may have been applied.
    INTERRUPTED,
    /// The token is unknown or lacks a permission: status 401 or 403.
    DENIED,
    /// The agent refused the request with another status below 500. After status 429, nothing was
    /// changed, and the request may be repeated a second later.
    REFUSED,
    /// Status 500 or above, for example without a leader. A write may have been applied.
    SERVER_ERROR,
    /// The agent lacks this extension of consul-kv. Nothing was changed.
    UNSUPPORTED,
    /// The response does not have the format of Consul's API.
    MALFORMED_RESPONSE
  }

  private final Kind kind;
  private final int status;

  ConsulException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
    this.status = 0;
  }

  ConsulException(int status, String call, String body) {
    super(call + " failed with status " + status + ": " + body.strip());
    this.status = status;
    this.kind =
        status == 401 || status == 403
            ? Kind.DENIED
            : status < 500 ? Kind.REFUSED : Kind.SERVER_ERROR;
  }

  static ConsulException unsupported(String feature) {
    return new ConsulException(
        Kind.UNSUPPORTED,
        "the agent does not support " + feature + ", an extension of consul-kv",
        null);
  }

  static ConsulException malformed(String problem, @Nullable Throwable cause) {
    return new ConsulException(Kind.MALFORMED_RESPONSE, "malformed response: " + problem, cause);
  }

  static ConsulException interrupted(String call, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new ConsulException(Kind.INTERRUPTED, call + " was interrupted", cause);
  }

  /// The cause of the failure.
  public Kind kind() {
    return kind;
  }

  /// The HTTP status of the error response; 0 if there was none.
  public int status() {
    return status;
  }
}
