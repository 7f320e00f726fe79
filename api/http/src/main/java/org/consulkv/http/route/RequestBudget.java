package org.consulkv.http.route;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.routing.acl.Authenticator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.JsonReader;

/// Decides how much input a request may have. A request of more than
/// [HttpLimits#SMALL_REQUEST_BYTES] or [#SMALL_VALUES] needs [Caller#hasAnyPermission].
///
/// Small requests are parsed for every caller, because clients rely on Consul's errors for them.
///
/// Threading: the request's event loop.
public final class RequestBudget {
  /// JSON values in the body of a caller without permissions, and in one that an event loop
  /// decodes.
  static final int SMALL_VALUES = 4096;

  /// The memory of a parsed JSON value and of the object that an endpoint makes of it.
  private static final int BYTES_PER_VALUE = 256;

  private static final CompletableFuture<Void> GRANTED = CompletableFuture.completedFuture(null);

  private RequestBudget() {}

  public static boolean isLarge(ApiRequest request) {
    return request.head().target().length() + request.exchange().bodyLength()
        > HttpLimits.SMALL_REQUEST_BYTES;
  }

  /// Checks the token of a large request before its body is buffered or forwarded. If this agent
  /// cannot find out what the token allows, the one that executes the request decides in
  /// [#authorize].
  ///
  /// @return fails with an [ApiException] if the caller is known to have no permission
  public static CompletableFuture<Void> admitLarge(RequestHead head) {
    Authenticator access = head.api().access();
    String secret = head.effectiveToken();
    if (!access.isEnabled()
        || head.method().guard().kind() == RouteGuard.Kind.OPEN
        || (!secret.isEmpty() && leavesDatacenter(head))
        || isKnownToHavePermission(access, secret)) {
      return GRANTED;
    }
    return access
        .refresh(secret)
        .orElse(GRANTED)
        .handle((_, failure) -> failure == null)
        .thenCompose(isCurrent ->
            isCurrent && !access.authenticate(secret).hasAnyPermission()
                ? access.confirm(secret).thenAccept(RequestBudget::refuseIf)
                : GRANTED);
  }

  /// Completes with whether the caller has any permission, and never fails. Asks a server about a
  /// token that is not known here: a request that is forwarded would not do that.
  public static CompletableFuture<Boolean> hasAnyPermission(RequestHead head) {
    Authenticator access = head.api().access();
    if (!access.isEnabled() || head.malformed() != null) {
      return CompletableFuture.completedFuture(!access.isEnabled());
    }
    String secret = head.effectiveToken();
    try {
      return CompletableFuture.completedFuture(access.authenticate(secret).hasAnyPermission());
    } catch (ApiException _) {
      return access
          .refresh(secret)
          .orElse(GRANTED)
          .handle((_, _) -> isKnownToHavePermission(access, secret));
    }
  }

  /// Completes with whether this agent knows that the caller passes the route's [RouteGuard], and
  /// never fails.
  public static CompletableFuture<Boolean> passesGuard(ApiRequest request) {
    Authenticator access = request.api().access();
    if (!access.isEnabled()) {
      return CompletableFuture.completedFuture(true);
    }
    String secret = request.effectiveToken();
    Permission needed = request.head().method().guard().permission().apply(request);
    return hasAnyPermission(request.head())
        .thenApply(any -> any && access.authenticate(secret).has(needed))
        .exceptionally(_ -> false); // the agent that executes the request reports the error
  }

  private static boolean leavesDatacenter(RequestHead head) {
    Api api = head.api();
    return head.placement() != Placement.AGENT
        && api.gateway().leavesDatacenter(head.datacenter(), api.router()::knows);
  }

  /// Completes with the caller's identity before its request is forwarded, and never fails. A token
  /// that this agent cannot resolve counts for its address.
  public static CompletableFuture<CallerId> callerId(ApiRequest request) {
    CallerId address = RequestOrigin.addressOf(request);
    return hasAnyPermission(request.head()).thenApply(_ -> knownCallerId(request.head(), address));
  }

  /// As [#callerId], without asking a server.
  public static CallerId knownCallerId(ApiRequest request) {
    return knownCallerId(request.head(), RequestOrigin.addressOf(request));
  }

  /// As [#knownCallerId(ApiRequest)], also before the request has begun.
  public static CallerId knownCallerId(RequestHead head, CallerId address) {
    CallerId caller = tokenOrAddress(head, address);
    return head.route().isEssential() ? caller.reserve() : caller;
  }

  private static CallerId tokenOrAddress(RequestHead head, CallerId address) {
    Authenticator access = head.api().access();
    if (!access.isEnabled() || head.malformed() != null) {
      return address;
    }
    try {
      return access.authenticate(head.effectiveToken()).from(address).id();
    } catch (ApiException _) {
      return address; // the authentication of the request reports the error
    }
  }

  private static boolean isKnownToHavePermission(Authenticator access, String secret) {
    try {
      return access.authenticate(secret).hasAnyPermission();
    } catch (ApiException _) {
      return false; // reported if the token is still unknown after a refresh
    }
  }

  /// @throws ApiException if the request is too large for its caller
  static void authorize(ApiRequest request, Caller caller) {
    refuseIf(isLarge(request) && !caller.hasAnyPermission());
  }

  private static void refuseIf(boolean exceeded) {
    if (exceeded) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          Denial.PHRASE
              + ": a request of more than "
              + HttpLimits.SMALL_REQUEST_BYTES
              + " bytes or "
              + SMALL_VALUES
              + " JSON values needs a token with permissions");
    }
  }

  /// The request's body, to be stored as it is.
  ///
  /// @throws ApiException if the body is longer than the route's limit, or was discarded
  public static byte[] rawBody(ApiRequest request) {
    return rawBody(request, "");
  }

  /// @param limitName the setting that changes the route's limit; empty if there is none
  public static byte[] rawBody(ApiRequest request, String limitName) {
    long length = request.exchange().bodyLength();
    byte[] body = request.exchange().body();
    if (length > request.head().bodyLimit() || body.length != length) {
      throw new ApiException(
          ErrorKind.TOO_LARGE,
          "Request body("
              + length
              + " bytes) too large, max size: "
              + request.head().bodyLimit()
              + " bytes."
              + (limitName.isEmpty()
                  ? ""
                  : " See https://www.consul.io/docs/agent/options.html#" + limitName + "."));
    }
    return body;
  }

  /// Whether the start of the body contains one of these ASCII texts, without decoding it.
  public static boolean mentions(ApiRequest request, int withinBytes, List<String> texts) {
    byte[] body = request.exchange().body();
    String start =
        new String(body, 0, Math.min(body.length, withinBytes), StandardCharsets.ISO_8859_1);
    for (String text : texts) {
      if (start.contains(text)) {
        return true;
      }
    }
    return false;
  }

  /// Reserves the memory for decoding a body, until the response is sent.
  ///
  /// @throws ApiException if the caller may not send so many values, or the budget has no room
  static void reserve(ApiRequest request, int bodyBytes, int values) {
    if (values > SMALL_VALUES && request.api().access().isEnabled()) {
      if (!request.passes().isAuthenticated()) {
        throw new ApiException(
            ErrorKind.TOO_LARGE, "Request body has more than " + SMALL_VALUES + " JSON values");
      }
      refuseIf(!request.caller().hasAnyPermission());
    }
    long built = Math.min(values, JsonReader.MAX_VALUES);
    long bytes = 2L * bodyBytes + built * BYTES_PER_VALUE;
    CallerId caller =
        request.passes().isAuthenticated()
            ? request.caller().id()
            : CallerId.ofAddress(request.clientIp());
    if (!request.exchange().reserve(caller, bytes)) {
      throw new ApiException(
          ErrorKind.OVERLOADED, "too many large requests are in progress, try again later");
    }
  }
}
