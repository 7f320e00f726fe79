package org.consulkv.protocol.http;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A request that failed or was answered with an unexpected status. The message names the request
/// and the reason.
public final class ClientError extends RuntimeException {
  private static final int OTHER_FAILURE = -1;

  private final String reason;
  private final Duration retryAfter;
  private final int status;
  private final FailureKind kind;
  private final NetworkFault fault;

  public ClientError(String message) {
    this(message, OTHER_FAILURE);
  }

  /// @param status that of the response, or [RequestFailure#NO_RESPONSE]
  public ClientError(String message, int status) {
    this(
        message,
        status,
        status == RequestFailure.NO_RESPONSE ? FailureKind.NO_RESPONSE : FailureKind.OTHER,
        NetworkFault.OTHER,
        message,
        Duration.ZERO);
  }

  public ClientError(
      String message,
      int status,
      FailureKind kind,
      NetworkFault fault,
      String reason,
      Duration retryAfter) {
    this(message, status, kind, fault, reason, retryAfter, null);
  }

  private ClientError(
      String message,
      int status,
      FailureKind kind,
      NetworkFault fault,
      String reason,
      Duration retryAfter,
      @Nullable RuntimeException cause) {
    super(message, cause, false, false);
    this.retryAfter = retryAfter;
    this.reason = reason;
    this.status = status;
    this.kind = kind;
    this.fault = fault;
  }

  /// Returns the same error, with that of the transport as its cause.
  public ClientError causedBy(RuntimeException failure) {
    return new ClientError(text(), status, kind, fault, reason, retryAfter, failure);
  }

  /// The body of the response or the error of the network, without the request. Only for display.
  public String reason() {
    return reason;
  }

  public NetworkFault fault() {
    return fault;
  }

  public FailureKind kind() {
    return kind;
  }

  /// The status of the response; 0 or less if the error has another cause.
  public int status() {
    return status;
  }

  /// Whether a rate limit or an overload has refused the request. The agent itself works.
  public boolean isRefusal() {
    return retryAfter.compareTo(Duration.ZERO) > 0;
  }

  /// The least pause before the next request; zero unless this is a [refusal][#isRefusal].
  public Duration retryAfter() {
    return retryAfter;
  }

  /// Whether the connection or the agent has failed, so that another attempt may succeed. That
  /// includes a rejection with status 500, whose cause may be a node or a check that is about to
  /// appear.
  public boolean isTransient() {
    return switch (kind) {
      case BAD_REQUEST, FORBIDDEN, UNKNOWN_TOKEN, DISABLED, EXCLUDED -> false;
      default -> status == RequestFailure.NO_RESPONSE || (status >= 500 && !isRefusal());
    };
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}
