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
import org.consulkv.http.route.RequestHead;
import org.consulkv.http.route.Route;
import org.consulkv.http.security.audit.AuditLog;
import org.consulkv.http.security.audit.AuditedExchange;
import org.consulkv.http.stream.EventStream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Receives a request to a route, and passes it to the [RequestIntake] unless HTTP itself has a
/// reason to refuse it: a blocked endpoint, the method, the client's network, or a parameter.
/// Refusals pass the gateway, so that they are audited.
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

  private final RequestHead head;
  private final boolean mayWrite;
  private final FirstWrites.@Nullable Place place;
  private final AuditLog audit;
  private final RequestIntake intake;
  private @Nullable CompletableFuture<Void> largeAdmitted;

  /// @param mayWrite false for a write from outside `allow_write_http_from`
  /// @param place null unless it is one of the [FirstWrites]
  RouteHandler(
      RequestHead head,
      boolean mayWrite,
      FirstWrites.@Nullable Place place,
      AuditLog audit,
      RequestIntake intake) {
    this.place = place;
    this.head = head;
    this.mayWrite = mayWrite;
    this.audit = audit;
    this.intake = intake;
  }

  @Override
  public long bodyLimit() {
    return head.bodyLimit();
  }

  @Override
  public CompletableFuture<Void> admitLarge() {
    if (largeAdmitted == null) {
      largeAdmitted = RequestBudget.admitLarge(head);
    }
    return largeAdmitted;
  }

  @Override
  public CallerId callerId(CallerId address) {
    return RequestBudget.knownCallerId(head, address);
  }

  @Override
  public CompletableFuture<Boolean> hasAnyPermission() {
    return RequestBudget.hasAnyPermission(head);
  }

  @Override
  public boolean streamsBody() {
    return mayWrite && head.streamsBody();
  }

  @Override
  public void handle(Exchange exchange) {
    if (head.route().has(Route.Trait.LONG_RUNNING) || head.route().has(Route.Trait.STREAMS_BODY)) {
      exchange.trace().waitUntilEnd();
    }
    var request =
        new ApiRequest(
            head,
            exchange,
            audit.isEnabled()
                ? (plain, its) -> new AuditedExchange(plain, its, audit)
                : (plain, _) -> plain);
    if (place == null) {
      start(request);
    } else {
      place.startInTurn(request, () -> start(request));
    }
  }

  private void start(ApiRequest request) {
    try {
      Runnable refusal = refusal(request);
      if (refusal != null) {
        request.passes().serveHere(false, refusal);
      } else if (RequestBudget.isLarge(request)) {
        request.follow(
            admitLarge().handle((_, denial) -> Optional.ofNullable(denial)),
            denial -> denial.ifPresentOrElse(request.passes()::refuse, () -> serve(request)));
      } else {
        serve(request);
      }
    } catch (ApiException refused) {
      request.passes().refuse(refused);
    }
  }

  private void serve(ApiRequest request) {
    if (EventStream.isRequestedBy(request)) {
      request.passes().serveHere(true, () -> EventStream.open(request));
    } else {
      intake.serve(request);
    }
  }

  /// Returns the step that answers a request which must not reach its endpoint; otherwise null.
  ///
  /// @throws ApiException if the request is refused with the usual form of an error
  private @Nullable Runnable refusal(ApiRequest request) {
    QueryString.Malformed malformed = head.malformed();
    if (malformed instanceof QueryString.TooManyParameters) {
      throw ApiRequest.badRequest("Bad request: " + malformed.getMessage());
    }
    if (malformed != null) {
      return () -> request.send(request.reply(500).errorKind(ErrorKind.BAD_REQUEST));
    }
    if (request.origin().isEmpty() && isBlocked()) {
      Response reply = request.reply(403).errorKind(ErrorKind.BLOCKED);
      return () -> request.send(reply.plainText("Endpoint is blocked by agent configuration"));
    }
    if (head.methodName().equals("OPTIONS")) {
      return () -> sendAllowedMethods(request);
    }
    if (!head.hasMethod()) {
      Response reply = request.reply(405).header(Headers.ALLOW, head.route().allowWhenRefused());
      return () -> request.send(reply.plainText("method " + head.methodName() + " not allowed"));
    }
    if (!mayWrite) {
      throw new ApiException(ErrorKind.FORBIDDEN, ErrorKind.BLOCKED, "Access is restricted");
    }
    refuseNamespaces();
    if (head.route().concernsOneAgent()) {
      head.api().intendedAgent().requireName(request);
      if (!head.route().has(Route.Trait.MAY_BE_AGENTLESS)) {
        head.api().intendedAgent().requireAddress(request);
      }
    }
    if (!head.query().isEmpty()) {
      Parameters.RULE.check(request);
    }
    if (request.exchange().bodyLength() > 0 && head.methodName().equals("GET")) {
      Parameters.RULE.reportBody(request);
    }
    return null;
  }

  private boolean isBlocked() {
    for (String prefix : head.api().config().http().blockEndpoints()) {
      if (head.path().text().startsWith(prefix)
          || (KEYS.startsWith(prefix)
              && KEY_VIEWS.stream().anyMatch(head.path().text()::startsWith))) {
        return true;
      }
    }
    return false;
  }

  private void sendAllowedMethods(ApiRequest request) {
    Response reply = request.reply(200).header(Headers.ALLOW, head.route().allow());
    if (!head.route().has(Route.Trait.OPTIONS_RETURNS_JSON)) {
      request.send(reply);
      return;
    }
    request
        .responder()
        .json(
            reply,
            json -> {
              json.writeStartObject();
              json.writeEndObject();
            });
  }

  /// Other routes than those with the trait accept the names that include the default one.
  private void refuseNamespaces() {
    boolean strict = head.route().has(Route.Trait.REFUSES_NAMESPACES);
    if (strict
        || (namesOther("ns", NAMESPACE) && NAMESPACED.matcher(head.route().path()).matches())) {
      refuseEnterprise("ns", NAMESPACE, "Namespaces");
    }
    if (strict || namesOther("partition", PARTITION)) {
      refuseEnterprise("partition", PARTITION, "Partitions");
    }
  }

  private boolean namesOther(String parameter, AsciiString header) {
    String name = head.query().first(parameter);
    return switch (name.isEmpty() ? head.headers().get(header, "") : name) {
      case "", "default", "*" -> false;
      default -> true;
    };
  }

  private void refuseEnterprise(String parameter, AsciiString header, String what) {
    String found =
        !head.query().isEmpty() && !head.query().first(parameter).isEmpty()
            ? "query parameter: \"" + parameter + "\""
            : !head.headers().get(header, "").isEmpty() ? "header: \"" + header + "\"" : "";
    if (!found.isEmpty()) {
      throw ApiRequest.badRequest(
          "Bad request: Invalid " + found + " - " + what + " are a Consul Enterprise feature");
    }
  }
}
