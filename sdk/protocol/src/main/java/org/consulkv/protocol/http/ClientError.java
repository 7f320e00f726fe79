package org.consulkv.protocol.http;

import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A request that failed or was answered with an unexpected status. The message names the request
/// and the reason.
public final class ClientError extends RuntimeException {
  /// The status of a request whose connection has failed or timed out.
  public static final int NO_RESPONSE = 0;

  private static final int OTHER_FAILURE = -1;
  private static final int MAX_CAUSES = 32;

  private final String path;
  private final String reason;
  private final Duration retryAfter;
  private final int status;
  private final FailureKind kind;
  private final NetworkFault fault;

  /// The headers `X-Consul-Error-Kind` and `X-Consul-Error-Effect`; empty if they were missing.
  private final String declaredKind;

  private final String effect;

  public ClientError(String message) {
    this(message, OTHER_FAILURE);
  }

  /// @param status that of the response, or [#NO_RESPONSE]
  public ClientError(String message, int status) {
    this(
        message,
        "",
        status,
        status == NO_RESPONSE ? FailureKind.NO_RESPONSE : FailureKind.OTHER,
        NetworkFault.OTHER,
        message);
  }

  /// @param path see [#path]
  public ClientError(
      String message,
      String path,
      int status,
      FailureKind kind,
      NetworkFault fault,
      String reason) {
    this(message, path, status, kind, fault, reason, Duration.ZERO, "", "", null);
  }

  private ClientError(
      String message,
      String path,
      int status,
      FailureKind kind,
      NetworkFault fault,
      String reason,
      Duration retryAfter,
      String declaredKind,
      String effect,
      @Nullable Throwable cause) {
    super(message, cause, true, false);
    this.path = path;
    this.retryAfter = retryAfter;
    this.reason = reason;
    this.status = status;
    this.kind = kind;
    this.fault = fault;
    this.declaredKind = declaredKind;
    this.effect = effect;
  }

  /// Returns the error for a failure of the network.
  public static ClientError ofNetwork(
      String message, String path, NetworkFault fault, String reason) {
    return new ClientError(message, path, NO_RESPONSE, FailureKind.NO_RESPONSE, fault, reason);
  }

  public static ClientError ofNetwork(
      String message, NetworkFault fault, @Nullable Throwable cause) {
    return ofNetwork(message, "", fault, message).with(message, cause);
  }

  /// Returns the error for a connection that has failed. A refused certificate is no outage.
  public static ClientError ofLostConnection(String message, Throwable cause) {
    return causes(cause).anyMatch(CertificateException.class::isInstance)
        ? own(message, FailureKind.OTHER, NetworkFault.CERTIFICATE_UNTRUSTED).with(message, cause)
        : ofNetwork(message, NetworkFault.CLOSED, cause);
  }

  /// Returns the error for an agent that lacks an extension.
  public static ClientError unsupported(String feature) {
    String message = "the agent does not support " + feature + ", an extension of consul-kv";
    return own(message, FailureKind.EXCLUDED, NetworkFault.OTHER);
  }

  /// Returns the error for an interrupted call, and sets the interrupt status again.
  public static ClientError interrupted(String call, InterruptedException cause) {
    Thread.currentThread().interrupt();
    String message = call + " was interrupted";
    return new ClientError(message).with(message, cause);
  }

  private static ClientError own(String message, FailureKind kind, NetworkFault fault) {
    return new ClientError(message, "", OTHER_FAILURE, kind, fault, message);
  }

  /// An error and its causes, which may form a cycle.
  public static Stream<Throwable> causes(@Nullable Throwable error) {
    return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  /// Classifies an error response.
  ///
  /// @param path that of the request
  /// @param header returns the value of a header of the response; empty if it is missing
  public static ClientError ofResponse(
      String path, int status, UnaryOperator<String> header, String body) {
    String kind = header.apply(FailureKind.HEADER);
    return new ClientError(
        "Unexpected response code: " + status + " (" + body + ")",
        path,
        status,
        kind.isEmpty()
            ? ErrorsWithoutKind.kind(status, body.strip())
            : FailureKind.of(status, kind),
        kind.isEmpty() ? ErrorsWithoutKind.fault(body) : NetworkFault.OTHER,
        body,
        RetryAfter.of(path, status, header),
        kind,
        header.apply("X-Consul-Error-Effect"),
        null);
  }

  /// Classifies the failure of an operation in a transaction. The response has status 409 also for
  /// a denial, which gets the status that it would have as a request of its own.
  ///
  /// @param reason the operation's `What`
  public static ClientError ofOperation(String message, int status, String reason) {
    return ErrorsWithoutKind.isDenial(reason)
        ? new ClientError(message, "", 403, FailureKind.FORBIDDEN, NetworkFault.OTHER, message)
        : new ClientError(message, status);
  }

  /// Returns the same error response, with a message that names the call.
  public ClientError ofCall(String call) {
    return with(call + " failed with status " + status + ": " + reason.strip(), null);
  }

  private ClientError with(String message, @Nullable Throwable cause) {
    return new ClientError(
        message, path, status, kind, fault, reason, retryAfter, declaredKind, effect, cause);
  }

  /// The body of the response or the error of the network, without the request. Only for display.
  public String reason() {
    return reason;
  }

  /// That of the request, starting with `/v1`; empty if it is unknown.
  public String path() {
    return path;
  }

  /// Whether the request is malformed, or does not fit the state. Consul uses both 400 and 500.
  public boolean isInvalid() {
    return kind == FailureKind.BAD_REQUEST || kind == FailureKind.REFUSED;
  }

  /// Whether the path, or what it names, does not exist.
  public boolean isNotFound() {
    return kind == FailureKind.NOT_FOUND || status == 404;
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
    return kind == FailureKind.UNVERIFIED_TOKEN
        || status == NO_RESPONSE
        || (status >= 500 && !isRefusal() && !isMistake());
  }

  /// Whether the agent has refused the request for what it asks, so that any other would too. A
  /// guess from an unknown text does not count, because a proxy may have sent it.
  public boolean isRefusedEverywhere() {
    return isMistake() || (kind == FailureKind.REFUSED && !declaredKind.isEmpty());
  }

  /// The API has status 500 for some mistakes of the caller.
  private boolean isMistake() {
    return switch (kind) {
      case BAD_REQUEST, FORBIDDEN, UNKNOWN_TOKEN, DISABLED, EXCLUDED -> true;
      default -> false;
    };
  }

  /// Whether another agent may do better: this one has failed, or lacks a feature.
  public boolean isFaultOfAgent() {
    return status > 0
        ? status >= 500 && !isRefusal() && !isRefusedEverywhere()
        : status == NO_RESPONSE || fault.isTls() || kind == FailureKind.EXCLUDED;
  }

  /// Whether the request was not sent, or the agent says that it changed nothing.
  public boolean hadNoEffect() {
    return fault == NetworkFault.UNREACHABLE || effect.equals("none");
  }

  /// Whether the limit of connections from one address has refused the request.
  public boolean isConnectionLimit() {
    return declaredKind.isEmpty()
        ? ErrorsWithoutKind.isConnectionLimit(status, reason)
        : declaredKind.equals("too-many-connections");
  }

  /// The header `X-Consul-Error-Kind`; empty if it was missing.
  public String declaredKind() {
    return declaredKind;
  }

  /// The header `X-Consul-Error-Effect`, such as `none` or `unknown`; empty if it was missing.
  public String effect() {
    return effect;
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}
