package org.consulkv.client;

import java.net.http.HttpHeaders;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.NetworkFault;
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
    /// The token is unknown or lacks a permission: status 401 or 403.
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

  /// The end of a message about too many connections.
  static final String CONNECTION_LIMIT =
      "; an agent accepts limits.http_max_conns_per_client connections (200 by default) from all"
          + " processes with one IP address: close unused watches, or raise that limit";

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int MAX_CAUSES = 32;
  private static final String KIND_HEADER = "X-Consul-Error-Kind";

  private final Kind kind;
  private final int status;
  private final Duration retryAfter;
  private final boolean isOverload;

  /// The headers `X-Consul-Error-Kind` and `X-Consul-Error-Effect`; empty if they were missing.
  private final String errorKind;

  private final String effect;

  /// The [#errorKind], or a guess for an agent that sends none.
  private final String likelyKind;

  ConsulException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
    this.status = 0;
    this.retryAfter = Duration.ZERO;
    this.errorKind = "";
    this.effect = "";
    this.likelyKind = "";
    this.isOverload = false;
  }

  private ConsulException(String message, ConsulException cause) {
    super(message, cause);
    this.kind = cause.kind;
    this.status = cause.status;
    this.retryAfter = cause.retryAfter;
    this.errorKind = cause.errorKind;
    this.effect = cause.mayHaveApplied() ? "unknown" : cause.effect;
    this.likelyKind = cause.likelyKind;
    this.isOverload = cause.isOverload;
  }

  ConsulException(int status, String call, String body) {
    this(status, call, body, "");
  }

  /// @param errorKind empty if there is none
  ConsulException(int status, String call, String body, String errorKind) {
    this(
        status,
        call,
        body,
        HttpHeaders.of(Map.of(KIND_HEADER, List.of(errorKind)), (name, value) -> true));
  }

  ConsulException(int status, String call, String body, HttpHeaders headers) {
    super(
        call
            + " failed with status "
            + status
            + ": "
            + body.strip()
            + (likelyKind(status, body, headers).equals("too-many-connections")
                ? CONNECTION_LIMIT
                : ""));
    this.status = status;
    this.errorKind = headers.firstValue(KIND_HEADER).orElse("");
    this.effect = headers.firstValue("X-Consul-Error-Effect").orElse("");
    this.likelyKind = likelyKind(status, body, headers);
    this.isOverload =
        status == TOO_MANY_REQUESTS
            || (errorKind.equals("overloaded") && headers.firstValue("Retry-After").isPresent());
    this.retryAfter =
        isOverload ? parseRetryAfter(headers.firstValue("Retry-After").orElse("1")) : Duration.ZERO;
    this.kind =
        status == 401 || status == 403
            ? Kind.DENIED
            : status < 500 ? Kind.REFUSED : Kind.SERVER_ERROR;
  }

  /// Consul names no kind. Only this method knows the texts of its errors.
  private static String likelyKind(int status, String body, HttpHeaders headers) {
    String named = headers.firstValue(KIND_HEADER).orElse("");
    if (!named.isEmpty()) {
      return named;
    } else if (status == TOO_MANY_REQUESTS && body.contains("concurrent connections")) {
      return "too-many-connections";
    }
    return status == 500 && body.contains("Session TTL '") ? "bad-request" : "";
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

  /// Returns the error that a protocol has thrown, as one of the public API.
  static ConsulException of(ClientError error) {
    return error.getCause() instanceof ConsulException cause
        ? cause
        : malformed(error.text(), error);
  }

  /// Returns this error as the protocols know it.
  ClientError toClientError() {
    String message = String.valueOf(getMessage());
    FailureKind named =
        status > 0
            ? FailureKind.of(status, likelyKind)
            : isTransient() ? FailureKind.NO_RESPONSE : FailureKind.OTHER;
    return new ClientError(
            message,
            status > 0 || isTransient() ? status : -1,
            named,
            NetworkFault.OTHER,
            message,
            retryAfter)
        .causedBy(this);
  }

  /// An error and its causes, which may form a cycle.
  static Stream<Throwable> causes(Throwable error) {
    return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  /// Returns an error that also says what the client does about this one.
  ConsulException explained(String reaction) {
    return new ConsulException(reaction + ": " + getMessage(), this);
  }

  /// Whether a limit or the load of the servers is the cause, so that the agent itself works. One
  /// that is stopping also reports `overloaded`, but without `Retry-After`.
  boolean isOverload() {
    return isOverload;
  }

  /// Whether an [overload][#isOverload] has refused the request before it had an effect.
  boolean isThrottled() {
    return isOverload && !effect.equals("unknown");
  }

  /// Whether the agent has declared that the request has changed nothing.
  boolean isDeclaredHarmless() {
    return effect.equals("none");
  }

  /// Whether the agent has refused the request for what it asks, so that any other would too.
  boolean isRefusedEverywhere() {
    return likelyKind.equals("refused") || isMistake();
  }

  /// The API has status 500 for some mistakes of the caller.
  private boolean isMistake() {
    return Set.of("bad-request", "forbidden", "unknown-token", "disabled").contains(likelyKind);
  }

  /// Whether the token may be valid, but the agent reaches no server that could check it.
  boolean isUnverified() {
    return likelyKind.equals("unverified-token");
  }

  /// The least time before the next request; zero or negative for none.
  Duration retryAfter() {
    return retryAfter;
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
    if (!effect.isEmpty()) {
      return !isDeclaredHarmless();
    }
    return switch (kind) {
      case TIMEOUT, CONNECTION_LOST, INTERRUPTED, SERVER_ERROR, MALFORMED_RESPONSE -> true;
      case UNREACHABLE, DENIED, REFUSED, UNSUPPORTED, NO_INSTANCE -> false;
    };
  }

  /// Whether an outage or an overload explains this error, and not the settings or the input.
  boolean isTransient() {
    return switch (kind) {
      case UNREACHABLE, TIMEOUT, NO_INSTANCE -> true;
      case SERVER_ERROR -> !isMistake();
      case DENIED -> isUnverified();
      case CONNECTION_LOST -> causes(this).noneMatch(CertificateException.class::isInstance);
      case REFUSED -> status == TOO_MANY_REQUESTS;
      case INTERRUPTED, UNSUPPORTED, MALFORMED_RESPONSE -> false;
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

  /// The agent's name for the cause, such as `no-leader` or `unknown-token`, from the header
  /// `X-Consul-Error-Kind`. Later releases may add names. It is empty if there was no response, and
  /// for Consul.
  public String errorKind() {
    return errorKind;
  }

  /// The HTTP status of the error response; 0 if there was none.
  public int status() {
    return status;
  }
}
