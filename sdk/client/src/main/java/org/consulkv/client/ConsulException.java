package org.consulkv.client;

import java.util.stream.Stream;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.jspecify.annotations.Nullable;

/// A call failed. Expected outcomes, such as a missing key or a refused compare-and-set, are return
/// values.
///
/// ```java
/// try {
///   consul.kv().put("orders/7", "paid");
/// } catch (ConsulException e) {
///   if (e.mayHaveApplied()) {
///     System.out.println("read the key to know");
///   } else if (e.errorKind().equals("no-leader")) {
///     System.out.println("nothing was changed: try again later");
///   } else {
///     throw e;
///   }
/// }
/// ```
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
    /// The token is unknown or lacks a permission: status 401 or 403, or 409 for a transaction.
    DENIED,
    /// The agent refused the request with another status below 500. After status 429, nothing was
    /// changed, and the client has repeated the request for as long as its timeout allowed.
    REFUSED,
    /// Status 500 or above, for example without a leader or under overload. See
    /// [ConsulException#mayHaveApplied].
    SERVER_ERROR,
    /// The agent lacks this extension of consul-kv. Nothing was changed.
    UNSUPPORTED,
    /// The response does not have the format of Consul's API.
    MALFORMED_RESPONSE,
    /// A load balancer has no healthy instance. The call was not made.
    NO_INSTANCE
  }

  private static final String CONNECTION_LIMIT =
      "; an agent accepts limits.http_max_conns_per_client connections (200 by default) from all"
          + " processes with one IP address: close unused watches, or raise that limit";

  private final Kind kind;

  /// The same failure as the protocols classify it.
  private final ClientError error;

  /// Whether the library knows that the call has changed nothing, whatever its kind suggests.
  private final boolean isWithoutEffect;

  /// For a failure that the library finds itself.
  ConsulException(Kind kind, String message, @Nullable Throwable cause) {
    this(
        kind,
        message,
        cause,
        switch (kind) {
          case UNREACHABLE, TIMEOUT, CONNECTION_LOST, NO_INSTANCE, SERVER_ERROR ->
              new ClientError(message, ClientError.NO_RESPONSE);
          case UNSUPPORTED, INTERRUPTED, DENIED, REFUSED, MALFORMED_RESPONSE ->
              new ClientError(message);
        });
  }

  private ConsulException(Kind kind, String message, @Nullable Throwable cause, ClientError error) {
    this(kind, message, cause, error, false);
  }

  private ConsulException(
      Kind kind,
      String message,
      @Nullable Throwable cause,
      ClientError error,
      boolean isWithoutEffect) {
    super(message, cause);
    this.isWithoutEffect = isWithoutEffect;
    this.kind = kind;
    this.error = error;
  }

  /// Returns the error that a protocol has thrown, as one of the public API.
  static ConsulException of(ClientError error) {
    Kind kind = kindOf(error);
    String message =
        (kind == Kind.MALFORMED_RESPONSE ? "malformed response: " : "")
            + error.text()
            + (error.isConnectionLimit() ? CONNECTION_LIMIT : "");
    var converted = new ConsulException(kind, message, error.getCause(), error);
    for (Throwable other : error.getSuppressed()) {
      converted.addSuppressed(other instanceof ClientError attempt ? of(attempt) : other);
    }
    return converted;
  }

  private static Kind kindOf(ClientError error) {
    if (error.status() == 401 || error.status() == 403 || error.kind() == FailureKind.FORBIDDEN) {
      return Kind.DENIED;
    } else if (error.status() > 0) {
      return error.status() < 500 ? Kind.REFUSED : Kind.SERVER_ERROR;
    } else if (error.getCause() instanceof InterruptedException) {
      return Kind.INTERRUPTED;
    } else if (error.kind() == FailureKind.EXCLUDED) {
      return Kind.UNSUPPORTED;
    }
    return switch (error.fault()) {
      case UNREACHABLE -> Kind.UNREACHABLE;
      case TIMEOUT -> Kind.TIMEOUT;
      default -> error.isFaultOfAgent() ? Kind.CONNECTION_LOST : Kind.MALFORMED_RESPONSE;
    };
  }

  /// This failure as the protocols classify it.
  ClientError error() {
    return error;
  }

  /// Returns an error that also says what the client does about this one.
  ConsulException explained(String reaction) {
    return new ConsulException(kind, reaction + ": " + getMessage(), this, error);
  }

  /// Returns this error for a call that has certainly changed nothing.
  ConsulException withoutEffect() {
    return new ConsulException(kind, String.valueOf(getMessage()), this, error, true);
  }

  /// Whether a write may have been applied, or may still be. If not, it is safe to repeat. This
  /// covers all agents that the client has tried. Consul does not report it, so it is true for each
  /// of its errors with status 500 or above.
  public boolean mayHaveApplied() {
    return mayHaveAppliedHere()
        || Stream.of(getSuppressed())
            .anyMatch(earlier ->
                earlier instanceof ConsulException attempt && attempt.mayHaveAppliedHere());
  }

  private boolean mayHaveAppliedHere() {
    if (isWithoutEffect) {
      return false;
    } else if (getCause() instanceof ConsulException explained && explained.mayHaveApplied()) {
      return true;
    } else if (!error.effect().isEmpty()) {
      return !error.effect().equals("none");
    }
    return switch (kind) {
      case TIMEOUT, CONNECTION_LOST, INTERRUPTED, SERVER_ERROR, MALFORMED_RESPONSE -> true;
      case UNREACHABLE, DENIED, REFUSED, UNSUPPORTED, NO_INSTANCE -> false;
    };
  }

  /// Whether an outage or an overload explains this error, and not the settings or the input.
  boolean isTransient() {
    return error.isTransient() || error.isRefusal();
  }

  void requireTransient() {
    if (!isTransient()) {
      throw this;
    }
  }

  static ConsulException malformed(String problem, @Nullable Throwable cause) {
    return new ConsulException(Kind.MALFORMED_RESPONSE, "malformed response: " + problem, cause);
  }

  static ConsulException interrupted(String call, InterruptedException cause) {
    return of(ClientError.interrupted(call, cause));
  }

  /// The cause of the failure.
  public Kind kind() {
    return kind;
  }

  /// The agent's name for the cause, such as `no-leader` or `unknown-token`, from the header
  /// `X-Consul-Error-Kind`. Later releases may add names. It is empty if there was no response, and
  /// for Consul.
  public String errorKind() {
    return error.declaredKind();
  }

  /// The HTTP status of the error response; 0 if there was none.
  public int status() {
    return Math.max(0, error.status());
  }
}
