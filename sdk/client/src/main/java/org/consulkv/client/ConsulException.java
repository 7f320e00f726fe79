package org.consulkv.client;

import java.net.http.HttpHeaders;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A call failed. Expected outcomes, such as a missing key or a refused compare-and-set, are return
/// values.
///
/// ```java
/// try {
///   consul.kv().put("orders/7", "paid");
/// } catch (ConsulException e) {
///   switch (e.kind()) {
///     case UNREACHABLE -> System.out.println("not sent: safe to repeat");
///     case TIMEOUT, CONNECTION_LOST, SERVER_ERROR -> System.out.println("read the key to know");
///     default -> throw e;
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
    /// The token is unknown or lacks a permission: status 401 or 403.
    DENIED,
    /// The agent refused the request with another status below 500. After status 429, nothing was
    /// changed, and the client has repeated the request for as long as its timeout allowed.
    REFUSED,
    /// Status 500 or above, for example without a leader. A write may have been applied.
    SERVER_ERROR,
    /// The agent lacks this extension of consul-kv. Nothing was changed.
    UNSUPPORTED,
    /// The response does not have the format of Consul's API.
    MALFORMED_RESPONSE,
    /// A load balancer has no healthy instance. The call was not made.
    NO_INSTANCE
  }

  /// The end of a message about too many connections.
  static final String CONNECTION_LIMIT =
      "; an agent accepts limits.http_max_conns_per_client connections (200 by default) from all"
          + " processes with one IP address: close unused watches, or raise that limit";

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int MAX_CAUSES = 32;

  private final Kind kind;
  private final int status;
  private final Duration retryAfter;

  ConsulException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
    this.status = 0;
    this.retryAfter = Duration.ZERO;
  }

  private ConsulException(String message, ConsulException cause) {
    super(message, cause);
    this.kind = cause.kind;
    this.status = cause.status;
    this.retryAfter = cause.retryAfter;
  }

  ConsulException(int status, String call, String body) {
    this(status, call, body, HttpHeaders.of(Map.of(), (name, value) -> true));
  }

  ConsulException(int status, String call, String body, HttpHeaders headers) {
    super(
        call
            + " failed with status "
            + status
            + ": "
            + body.strip()
            + (status == TOO_MANY_REQUESTS && body.contains("concurrent connections")
                ? CONNECTION_LIMIT
                : ""));
    this.status = status;
    this.retryAfter =
        status == TOO_MANY_REQUESTS
            ? parseRetryAfter(headers.firstValue("Retry-After").orElse("1"))
            : Duration.ZERO;
    this.kind =
        status == 401 || status == 403
            ? Kind.DENIED
            : status < 500 ? Kind.REFUSED : Kind.SERVER_ERROR;
  }

  /// RFC 9110, section 10.2.3: seconds or a date. Consul sends neither.
  private static Duration parseRetryAfter(String value) {
    try {
      return value.matches("[0-9]{1,9}")
          ? Duration.ofSeconds(Long.parseLong(value))
          : Duration.between(
              Instant.now(), DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from));
    } catch (DateTimeParseException e) {
      return Duration.ofSeconds(1);
    }
  }

  /// An error and its causes, which may form a cycle.
  static Stream<Throwable> causes(Throwable error) {
    return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  /// Returns an error that also says what the client does about this one.
  ConsulException explained(String reaction) {
    return new ConsulException(reaction + ": " + getMessage(), this);
  }

  boolean isThrottled() {
    return status == TOO_MANY_REQUESTS;
  }

  /// The least time before the next request; zero or negative for none.
  Duration retryAfter() {
    return retryAfter;
  }

  boolean mayHaveApplied() {
    return switch (kind) {
      case TIMEOUT, CONNECTION_LOST, INTERRUPTED, SERVER_ERROR, MALFORMED_RESPONSE -> true;
      case UNREACHABLE, DENIED, REFUSED, UNSUPPORTED, NO_INSTANCE -> false;
    };
  }

  /// Whether an outage or an overload explains this error, and not the settings or the input.
  boolean isTransient() {
    return switch (kind) {
      case UNREACHABLE, TIMEOUT, NO_INSTANCE -> true;
      // The API has status 500 for this mistake of the caller.
      case SERVER_ERROR -> !String.valueOf(getMessage()).contains("Session TTL '");
      case CONNECTION_LOST -> causes(this).noneMatch(CertificateException.class::isInstance);
      case REFUSED -> isThrottled();
      case INTERRUPTED, DENIED, UNSUPPORTED, MALFORMED_RESPONSE -> false;
    };
  }

  void requireTransient() {
    if (!isTransient()) {
      throw this;
    }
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
