package org.consulkv.http;

import java.util.concurrent.CompletableFuture;
import org.consulkv.http.audit.AuditLog;
import org.consulkv.http.audit.AuditedExchange;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.stream.EventStream;
import org.consulkv.node.limit.RequestLimiter;
import org.consulkv.server.engine.error.ApiException;
import org.jspecify.annotations.Nullable;

/// Takes a request to a route through its stages: audit, admission, the budget for large requests,
/// and routing. [ApiRequest#answerHere] then authenticates it and calls the endpoint.
///
/// Threading: the connection's event loop.
final class RequestPipeline implements RequestHandler {
  private final ApiRequest request;
  private final boolean mayWrite;
  private final AuditLog audit;
  private final RequestLimiter limiter;
  private @Nullable CompletableFuture<Void> largeAdmitted;

  /// @param mayWrite false for a write from outside `allow_write_http_from`
  RequestPipeline(ApiRequest request, boolean mayWrite, AuditLog audit, RequestLimiter limiter) {
    this.request = request;
    this.mayWrite = mayWrite;
    this.audit = audit;
    this.limiter = limiter;
  }

  @Override
  public long bodyLimit() {
    return request.bodyLimit();
  }

  @Override
  public CompletableFuture<Void> admitLarge() {
    if (largeAdmitted == null) {
      var _ =
          request.parseQuery(); // for the token; errors are reported when the request is handled
      largeAdmitted = RequestBudget.admitLarge(request, request.guard());
    }
    return largeAdmitted;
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
    QueryString.Malformed malformed = request.parseQuery();
    if (audit.isEnabled()) {
      var audited = new AuditedExchange(exchange, request, audit);
      request.begin(audited);
      request.follow(audited.start(), _ -> admit(malformed));
    } else {
      request.begin(exchange);
      admit(malformed);
    }
  }

  private void admit(QueryString.@Nullable Malformed malformed) {
    try {
      if (malformed instanceof QueryString.TooManyParameters) {
        throw ApiRequest.badRequest("Bad request: " + malformed.getMessage());
      } else if (malformed != null) {
        request.send(request.reply(500));
      } else if (new RequestAdmission(request, limiter).isGranted(mayWrite)) {
        if (RequestBudget.isLarge(request)) {
          request.follow(admitLarge(), _ -> route());
        } else {
          route();
        }
      }
    } catch (ApiException e) {
      request.fail(e);
    }
  }

  private void route() {
    if (!EventStream.opens(request) && !request.api().routing().forwards(request)) {
      request.answerHere();
    }
  }
}
