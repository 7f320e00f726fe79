package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.AsciiString;
import java.util.regex.Pattern;
import org.consulkv.http.listener.Response;
import org.consulkv.http.openapi.QueryParameters;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.node.limit.RequestLimiter;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Checks that apply to every request before it is routed: blocked endpoints, allowed methods,
/// networks that may write, rate limits, and parameters without effect. A refused request is
/// answered here.
///
/// Threading: the connection's event loop.
final class RequestAdmission {
  private static final AsciiString NAMESPACE = AsciiString.cached("X-Consul-Namespace");
  private static final AsciiString PARTITION = AsciiString.cached("X-Consul-Partition");

  /// The paths of objects that have a namespace in Consul Enterprise, besides the routes with
  /// [Route.Trait#REFUSES_NAMESPACES].
  private static final Pattern NAMESPACED =
      Pattern.compile(
          "/v1/(acl|agent/(connect|health)|catalog/(?!nodes|datacenters)|config|connect/intentions"
              + "|discovery-chain|internal/ui).*");

  /// Is loaded at the first request with parameters, so that it does not delay the start.
  private static final class Parameters {
    static final QueryParameters RULE = new QueryParameters();
  }

  private final ApiRequest request;
  private final String path;
  private final RequestLimiter limiter;

  RequestAdmission(ApiRequest request, RequestLimiter limiter) {
    this.limiter = limiter;
    this.request = request;
    path = request.path();
  }

  /// Returns whether the request may proceed. If not, a response was sent.
  ///
  /// @param mayWrite whether the client's address is in `allow_write_http_from`
  /// @throws ApiException if the request is refused
  boolean isGranted(boolean mayWrite) {
    if (request.origin().isEmpty() && isBlocked()) {
      refuse(request.reply(403), "Endpoint is blocked by agent configuration");
      return false;
    }
    if (request.methodName().equals("OPTIONS")) {
      sendAllowedMethods();
      return false;
    }
    if (!request.hasMethod()) {
      refuse(
          request.reply(405).header(Headers.ALLOW, request.route().allowWhenRefused()),
          "method " + request.methodName() + " not allowed");
      return false;
    }
    if (!mayWrite) {
      throw new ApiException(ErrorKind.FORBIDDEN, "Access is restricted");
    }
    refuseNamespaces();
    if (!request.query().isEmpty()) {
      Parameters.RULE.check(request);
    }
    if (request.exchange().bodyLength() > 0 && request.methodName().equals("GET")) {
      Parameters.RULE.reportBody(request);
    }
    limitRate();
    return true;
  }

  private boolean isBlocked() {
    for (String prefix : request.api().config().http().blockEndpoints()) {
      if (path.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /// Requests that operators need to inspect and repair an overloaded cluster are exempt.
  private void limitRate() {

    if (!limiter.isEnabled()
        || request.scope() == Route.Scope.AGENT
        || path.startsWith("/v1/status/")
        || path.startsWith("/v1/operator/")) {
      return;
    }
    RequestLimiter.Kind kind = RequestLimiter.Kind.READ;
    if (request.isWrite() && request.scope() != Route.Scope.SERVER) {
      kind =
          request.api().routing().leads()
              ? RequestLimiter.Kind.LEADER_WRITE
              : RequestLimiter.Kind.WRITE;
    }
    limiter.admit(kind, request.route().path(), request::clientIp);
  }

  private void refuse(Response reply, String message) {
    request.send(
        reply.header(Response.CONTENT_TYPE, Response.PLAIN_TEXT).body(message.getBytes(UTF_8)));
  }

  private void sendAllowedMethods() {
    Response reply = request.reply(200).header(Headers.ALLOW, request.route().allow());
    if (!request.route().has(Route.Trait.OPTIONS_RETURNS_JSON)) {
      request.send(reply);
      return;
    }
    request.json(
        reply,
        json -> {
          json.writeStartObject();
          json.writeEndObject();
        });
  }

  /// Other routes than those with the trait accept the names that include the default one.
  private void refuseNamespaces() {
    boolean strict = request.route().has(Route.Trait.REFUSES_NAMESPACES);
    if (strict
        || (namesOther("ns", NAMESPACE) && NAMESPACED.matcher(request.route().path()).matches())) {
      refuseEnterprise("ns", NAMESPACE, "Namespaces");
    }
    if (strict || namesOther("partition", PARTITION)) {
      refuseEnterprise("partition", PARTITION, "Partitions");
    }
  }

  private boolean namesOther(String parameter, AsciiString header) {
    String name = request.query().first(parameter);
    return switch (name.isEmpty() ? request.header(header) : name) {
      case "", "default", "*" -> false;
      default -> true;
    };
  }

  private void refuseEnterprise(String parameter, AsciiString header, String what) {
    String found =
        !request.query().isEmpty() && !request.query().first(parameter).isEmpty()
            ? "query parameter: \"" + parameter + "\""
            : !request.header(header).isEmpty() ? "header: \"" + header + "\"" : "";
    if (!found.isEmpty()) {
      throw ApiRequest.badRequest(
          "Bad request: Invalid " + found + " - " + what + " are a Consul Enterprise feature");
    }
  }
}
