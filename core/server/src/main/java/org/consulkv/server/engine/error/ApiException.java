package org.consulkv.server.engine.error;

import java.time.Duration;
import org.consulkv.ports.LogException;
import org.consulkv.ports.loop.RetryAfter;

/// A request that cannot be fulfilled, with the message for the client.
public class ApiException extends RuntimeException implements RetryAfter {
  private final ErrorKind kind;
  private final ErrorKind reportedKind;

  public ApiException(ErrorKind kind, String message) {
    this(kind, kind, message);
  }

  /// @param reportedKind see [#reportedKind]
  public ApiException(ErrorKind kind, ErrorKind reportedKind, String message) {
    super(message);
    this.kind = kind;
    this.reportedKind = reportedKind;
  }

  public ApiException(ErrorKind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
    reportedKind = kind;
  }

  /// An error that Consul reports with status 500.
  public static ApiException refused(String message) {
    return new ApiException(ErrorKind.REFUSED, message);
  }

  /// Ends a waiting query of an agent that stops. It has status 500, the only one after which
  /// Consul's Go client asks again.
  public static ApiException stopping() {
    return new ApiException(ErrorKind.REFUSED, ErrorKind.OVERLOADED, "this agent is stopping");
  }

  /// Throws [#refused] unless the condition holds. Consul reports invalid intentions, configuration
  /// entries and other requests of the service mesh this way.
  public static void refuseUnless(boolean holds, String problem) {
    if (!holds) {
      throw refused(problem);
    }
  }

  /// The kind that selects the status, and by which agents decide.
  public ErrorKind kind() {
    return kind;
  }

  /// The kind that clients see. It differs from [#kind] where they must distinguish errors with one
  /// status, or where Consul's status misleads. It does not travel in a remote operation.
  public ErrorKind reportedKind() {
    return reportedKind;
  }

  /// This server's own log asks for no pause, which would delay the leader's expiry of TTLs.
  @Override
  public Duration retryAfter() {
    boolean isLoad = kind == ErrorKind.OVERLOADED || kind == ErrorKind.TOO_MANY_REQUESTS;
    return isLoad && !(getCause() instanceof LogException) ? UNDER_LOAD : Duration.ZERO;
  }
}
