package org.consulkv.http;

import java.util.concurrent.CompletableFuture;
import org.consulkv.http.audit.AuditLog;
import org.consulkv.http.audit.AuditedExchange;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.stream.EventStream;
import org.consulkv.node.limit.RequestLimiter;
import org.consulkv.server.engine.error.ApiException;
import org.jspecify.annotations.Nullable;

/// Takes a request to a route through its stages: audit, admission, the budget for large requests,
/// and routing. [ApiCall#answerHere] then authenticates it and calls the endpoint.
///
/// Threading: the connection's event loop.
final class RequestPipeline implements RequestHandler {
  private final ApiCall call;
  private final boolean mayWrite;
  private final AuditLog audit;
  private final RequestLimiter limiter;
  private @Nullable CompletableFuture<Void> largeAdmitted;

  /// @param mayWrite false for a write from outside `allow_write_http_from`
  RequestPipeline(ApiCall call, boolean mayWrite, AuditLog audit, RequestLimiter limiter) {
    this.call = call;
    this.mayWrite = mayWrite;
    this.audit = audit;
    this.limiter = limiter;
  }

  @Override
  public long bodyLimit() {
    return call.bodyLimit();
  }

  @Override
  public CompletableFuture<Void> admitLarge() {
    if (largeAdmitted == null) {
      var _ = call.parseQuery(); // for the token; errors are reported when the request is handled
      largeAdmitted = RequestBudget.admitLarge(call, call.guard());
    }
    return largeAdmitted;
  }

  @Override
  public CompletableFuture<Boolean> hasAnyPermission() {
    return RequestBudget.hasAnyPermission(call);
  }

  @Override
  public boolean streamsBody() {
    return mayWrite && call.streamsBody();
  }

  @Override
  public void handle(Exchange exchange) {
    QueryString.Malformed malformed = call.parseQuery();
    if (audit.isEnabled()) {
      var audited = new AuditedExchange(exchange, call, audit);
      call.begin(audited);
      call.follow(audited.start(), _ -> admit(malformed));
    } else {
      call.begin(exchange);
      admit(malformed);
    }
  }

  private void admit(QueryString.@Nullable Malformed malformed) {
    try {
      if (malformed instanceof QueryString.TooManyParameters) {
        throw ApiCall.badRequest("Bad request: " + malformed.getMessage());
      } else if (malformed != null) {
        call.send(call.reply(500));
      } else if (new RequestAdmission(call, limiter).isGranted(mayWrite)) {
        if (RequestBudget.isLarge(call)) {
          call.follow(admitLarge(), _ -> route());
        } else {
          route();
        }
      }
    } catch (ApiException e) {
      call.fail(e);
    }
  }

  private void route() {
    if (!EventStream.opens(call) && !call.api().routing().forwards(call)) {
      call.answerHere();
    }
  }
}
