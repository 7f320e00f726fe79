package org.consulkv.protocol.http;

import java.io.Serializable;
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

  private final Details details;

  /// @param declaredKind the header `X-Consul-Error-Kind`; empty if it was missing
  /// @param effect likewise `X-Consul-Error-Effect`
  private record Details(
      String path,
      int status,
      FailureKind kind,
      NetworkFault fault,
      String reason,
      Duration retryAfter,
      String declaredKind,
      String effect)
      implements Serializable {}

  public ClientError(String message) {
    this(message, OTHER_FAILURE);
  }

  /// @param status that of the response, or [#NO_RESPONSE]
  public ClientError(String message, int status) {
    FailureKind kind = status == NO_RESPONSE ? FailureKind.NO_RESPONSE : FailureKind.OTHER;
    this(message, withoutHeaders("", status, kind, NetworkFault.OTHER, message), null);
  }

  private ClientError(String message, Details details, @Nullable Throwable cause) {
    super(message, cause, true, false);
    this.details = details;
  }

  private static Details withoutHeaders(
      String path, int status, FailureKind kind, NetworkFault fault, String reason) {
    return new Details(path, status, kind, fault, reason, Duration.ZERO, "", "");
  }

  /// Returns the error for a failure of the network.
  public static ClientError ofNetwork(
      String message, String path, NetworkFault fault, String reason) {
    Details details = withoutHeaders(path, NO_RESPONSE, FailureKind.NO_RESPONSE, fault, reason);
    return new ClientError(message, details, null);
  }

  public static ClientError ofNetwork(
      String message, NetworkFault fault, @Nullable Throwable cause) {
    return ofNetwork(message, "", fault, message).with(message, cause);
  }

  /// Returns the error for a connection that has failed. A refused certificate is no outage.
  public static ClientError ofLostConnection(String message, Throwable cause) {
    return causes(cause).anyMatch(CertificateException.class::isInstance)
        ? own(message, OTHER_FAILURE, FailureKind.OTHER, NetworkFault.CERTIFICATE_UNTRUSTED)
            .with(message, cause)
        : ofNetwork(message, NetworkFault.CLOSED, cause);
  }

  /// Returns the error for an agent that lacks an extension.
  public static ClientError unsupported(String feature) {
    String message = "the agent does not support " + feature + ", an extension of consul-kv";
    return own(message, OTHER_FAILURE, FailureKind.EXCLUDED, NetworkFault.OTHER);
  }

  /// Returns the error for an interrupted call, and sets the interrupt status again.
  public static ClientError interrupted(String call, InterruptedException cause) {
    Thread.currentThread().interrupt();
    String message = call + " was interrupted";
    return new ClientError(message).with(message, cause);
  }

  private static ClientError own(String message, int status, FailureKind kind, NetworkFault fault) {
    return new ClientError(message, withoutHeaders("", status, kind, fault, message), null);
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
    var details =
        new Details(
            path,
            status,
            kind.isEmpty()
                ? ErrorsWithoutKind.kind(status, body.strip())
                : FailureKind.of(status, kind),
            kind.isEmpty() ? ErrorsWithoutKind.fault(body) : NetworkFault.OTHER,
            body,
            RetryAfter.of(path, status, header),
            kind,
            header.apply("X-Consul-Error-Effect"));
    return new ClientError(
        "Unexpected response code: " + status + " (" + body + ")", details, null);
  }

  /// Classifies the failure of an operation in a transaction. The response has status 409 also for
  /// a denial, which gets the status that it would have as a request of its own.
  ///
  /// @param reason the operation's `What`
  public static ClientError ofOperation(String message, int status, String reason) {
    return ErrorsWithoutKind.isDenial(reason)
        ? own(message, 403, FailureKind.FORBIDDEN, NetworkFault.OTHER)
        : new ClientError(message, status);
  }

  /// Returns the same error response, with a message that names the call.
  public ClientError ofCall(String call) {
    return with(
        call + " failed with status " + details.status + ": " + details.reason.strip(), null);
  }

  private ClientError with(String message, @Nullable Throwable cause) {
    return new ClientError(message, details, cause);
  }

  /// The body of the response or the error of the network, without the request. Only for display.
  public String reason() {
    return details.reason;
  }

  /// That of the request, starting with `/v1`; empty if it is unknown.
  public String path() {
    return details.path;
  }

  /// Whether the request is malformed, or does not fit the state. Consul uses both 400 and 500.
  public boolean isInvalid() {
    return details.kind == FailureKind.BAD_REQUEST || details.kind == FailureKind.REFUSED;
  }

  /// Whether the path, or what it names, does not exist.
  public boolean isNotFound() {
    return details.kind == FailureKind.NOT_FOUND || details.status == 404;
  }

  public NetworkFault fault() {
    return details.fault;
  }

  public FailureKind kind() {
    return details.kind;
  }

  /// The status of the response; 0 or less if the error has another cause.
  public int status() {
    return details.status;
  }

  /// Whether a rate limit or an overload has refused the request. The agent itself works.
  public boolean isRefusal() {
    return details.retryAfter.compareTo(Duration.ZERO) > 0;
  }

  /// The least pause before the next request; zero unless this is a [refusal][#isRefusal].
  public Duration retryAfter() {
    return details.retryAfter;
  }

  /// Whether the connection or the agent has failed, so that another attempt may succeed. That
  /// includes a rejection with status 500, whose cause may be a node or a check that is about to
  /// appear.
  public boolean isTransient() {
    return details.kind == FailureKind.UNVERIFIED_TOKEN
        || details.status == NO_RESPONSE
        || (details.status >= 500 && !isRefusal() && !isMistake());
  }

  /// Whether the agent has refused the request for what it asks, so that any other would too. A
  /// guess from an unknown text does not count, because a proxy may have sent it.
  public boolean isRefusedEverywhere() {
    return isMistake() || (details.kind == FailureKind.REFUSED && !details.declaredKind.isEmpty());
  }

  /// The API has status 500 for some mistakes of the caller.
  private boolean isMistake() {
    return switch (details.kind) {
      case BAD_REQUEST, FORBIDDEN, UNKNOWN_TOKEN, DISABLED, EXCLUDED -> true;
      default -> false;
    };
  }

  /// Whether another agent may do better: this one has failed, or lacks a feature.
  public boolean isFaultOfAgent() {
    return details.status > 0
        ? details.status >= 500 && !isRefusal() && !isRefusedEverywhere()
        : details.status == NO_RESPONSE
            || details.fault.isTls()
            || details.kind == FailureKind.EXCLUDED;
  }

  /// Whether the request was not sent, or the agent says that it changed nothing.
  public boolean hadNoEffect() {
    return details.fault == NetworkFault.UNREACHABLE || details.effect.equals("none");
  }

  /// Whether the limit of connections from one address has refused the request.
  public boolean isConnectionLimit() {
    return details.declaredKind.isEmpty()
        ? ErrorsWithoutKind.isConnectionLimit(details.status, details.reason)
        : details.declaredKind.equals("too-many-connections");
  }

  /// The header `X-Consul-Error-Kind`; empty if it was missing.
  public String declaredKind() {
    return details.declaredKind;
  }

  /// The header `X-Consul-Error-Effect`, such as `none` or `unknown`; empty if it was missing.
  public String effect() {
    return details.effect;
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}
