package org.consulkv.server.engine.error;

/// A request that cannot be fulfilled, with the message for the client.
public class ApiException extends RuntimeException {
  private final ErrorKind kind;

  public ApiException(ErrorKind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public ApiException(ErrorKind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /// An error that Consul reports with status 500.
  public static ApiException refused(String message) {
    return new ApiException(ErrorKind.REFUSED, message);
  }

  /// Throws [#refused] unless the condition holds. Consul reports invalid intentions, configuration
  /// entries and other requests of the service mesh this way.
  public static void refuseUnless(boolean holds, String problem) {
    if (!holds) {
      throw refused(problem);
    }
  }

  public ErrorKind kind() {
    return kind;
  }
}
