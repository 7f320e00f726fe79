package org.consulkv.http;

import io.netty.util.AsciiString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.Response;
import org.consulkv.http.openapi.QueryParameters;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.Route;
import org.consulkv.http.security.audit.AuditLog;
import org.consulkv.http.security.audit.AuditedExchange;
import org.consulkv.http.stream.EventStream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Receives a request to a route, and passes it to the gateway unless HTTP itself has a reason to
/// refuse it: a blocked endpoint, the method, the client's network, or a parameter. Refusals pass
/// the gateway too, so that they are audited.
///
/// Threading: the connection's event loop.
final class RouteHandler implements RequestHandler {
  private static final AsciiString NAMESPACE = AsciiString.cached("X-Consul-Namespace");
  private static final AsciiString PARTITION = AsciiString.cached("X-Consul-Partition");

  private static final String KEYS = "/v1/kv/";

  /// Our other paths that return keys. A configuration for Consul does not know them, so they are
  /// blocked together with [#KEYS].
  private static final List<String> KEY_VIEWS =
      List.of("/v1/kv-", "/v1/internal/ui/folder", "/v1/internal/ui/entries");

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
  private final boolean mayWrite;
  private final AuditLog audit;
  private @Nullable CompletableFuture<Void> largeAdmitted;

  /// @param mayWrite false for a write from outside `allow_write_http_from`
  RouteHandler(ApiRequest request, boolean mayWrite, AuditLog audit) {
    this.request = request;
    this.mayWrite = mayWrite;
    this.audit = audit;
  }

  @Override
  public long bodyLimit() {
    return request.bodyLimit();
  }

  @Override
  public CompletableFuture<Void> admitLarge() {
    if (largeAdmitted == null) {
      var _ = request.parseQuery(); // for the token
      largeAdmitted = RequestBudget.admitLarge(request, request.guard());
    }
    return largeAdmitted;
  }

  @Override
  public CallerId callerId(CallerId address) {
    return RequestBudget.knownCallerId(request, address);
  }

  @Override
  public CompletableFuture<Boolean> hasAnyPermission() {
    return RequestBudget.hasAnyPermission(request);
  }

  @Override
  public boolean streamsBody() {
    return mayWrite && request.streamsBody();
  }

  @Override
  public void handle(Exchange exchange) {
    if (request.route().has(Route.Trait.LONG_RUNNING)
        || request.route().has(Route.Trait.STREAMS_BODY)) {
      exchange.trace().waitUntilEnd();
    }
    QueryString.Malformed malformed = request.parseQuery();
    request.begin(audit.isEnabled() ? new AuditedExchange(exchange, request, audit) : exchange);
    try {
      Runnable refusal = refusal(malformed);
      if (refusal != null) {
        request.serveHere(false, refusal);
      } else if (RequestBudget.isLarge(request)) {
        request.follow(
            admitLarge().handle((_, denial) -> Optional.ofNullable(denial)),
            denial -> denial.ifPresentOrElse(this::refuse, this::serve));
      } else {
        serve();
      }
    } catch (ApiException refused) {
      refuse(refused);
    }
  }

  private void serve() {
    if (EventStream.isRequestedBy(request)) {
      request.serveHere(true, () -> EventStream.open(request));
      return;
    }
    RuntimeException overload = request.api().forwarder().refuseOnArrival(request);
    if (overload == null) {
      request.api().forwarder().serveInTurn(request, this::refuseCheaply);
    } else {
      refuseCheaply(overload);
    }
  }

  private void refuseCheaply(RuntimeException reason) {
    if (audit.isEnabled()) {
      refuse(reason);
    } else {
      request.sendError(reason);
    }
  }

  private void refuse(Throwable reason) {
    request.serveHere(false, () -> request.fail(reason));
  }

  /// Returns the step that answers a request which must not reach its endpoint; otherwise null.
  ///
  /// @throws ApiException if the request is refused with the usual form of an error
  private @Nullable Runnable refusal(QueryString.@Nullable Malformed malformed) {
    if (malformed instanceof QueryString.TooManyParameters) {
      throw ApiRequest.badRequest("Bad request: " + malformed.getMessage());
    }
    if (malformed != null) {
      return () -> request.send(request.reply(500).errorKind(ErrorKind.BAD_REQUEST));
    }
    if (request.origin().isEmpty() && isBlocked()) {
      return text(
          request.reply(403).errorKind(ErrorKind.BLOCKED),
          "Endpoint is blocked by agent configuration");
    }
    if (request.methodName().equals("OPTIONS")) {
      return this::sendAllowedMethods;
    }
    if (!request.hasMethod()) {
      return text(
          request.reply(405).header(Headers.ALLOW, request.route().allowWhenRefused()),
          "method " + request.methodName() + " not allowed");
    }
    if (!mayWrite) {
      throw new ApiException(ErrorKind.FORBIDDEN, ErrorKind.BLOCKED, "Access is restricted");
    }
    refuseNamespaces();
    if (request.route().concernsOneAgent()) {
      request.api().intendedAgent().requireName(request);
      if (!request.route().has(Route.Trait.MAY_BE_AGENTLESS)) {
        request.api().intendedAgent().requireAddress(request);
      }
    }
    if (!request.query().isEmpty()) {
      Parameters.RULE.check(request);
    }
    if (request.exchange().bodyLength() > 0 && request.methodName().equals("GET")) {
      Parameters.RULE.reportBody(request);
    }
    return null;
  }

  private boolean isBlocked() {
    for (String prefix : request.api().config().http().blockEndpoints()) {
      if (request.path().startsWith(prefix)
          || (KEYS.startsWith(prefix) && KEY_VIEWS.stream().anyMatch(request.path()::startsWith))) {
        return true;
      }
    }
    return false;
  }

  private Runnable text(Response reply, String message) {
    return () -> request.send(reply.plainText(message));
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
