package org.consulkv.http.route;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.Response;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.BodyDecoder.BodyReader;
import org.consulkv.ports.AuditTrail;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.gateway.Routed;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonType;
import org.jspecify.annotations.Nullable;

/// **What an endpoint gets**: a [RequestHead] whose [Exchange] has begun. It has no state of its
/// own, and offers what most endpoints need of its [GatewayPasses] and its [Responder].
///
/// Threading: the connection's event loop, except the methods that send.
public final class ApiRequest {
  private final RequestHead head;
  private final Exchange exchange;
  private final long startNanos;
  private final GatewayPasses passes = new GatewayPasses(this);
  private final Responder responder = new Responder(this);

  /// The client's request if this is [one of its reads][#readFor].
  private final @Nullable ApiRequest whole;

  /// @param audited returns the exchange through which the response must go
  public ApiRequest(
      RequestHead head, Exchange exchange, BiFunction<Exchange, ApiRequest, Exchange> audited) {
    this(head, exchange, audited, null);
  }

  private ApiRequest(
      RequestHead head,
      Exchange exchange,
      BiFunction<Exchange, ApiRequest, Exchange> audited,
      @Nullable ApiRequest whole) {
    this.head = head;
    this.whole = whole;
    startNanos = head.api().clock().nanos();
    this.exchange = audited.apply(exchange, this);
  }

  /// Executes one read for this request, such as a poll of its stream. The read is routed and
  /// authorized like any other, but is not admitted, audited or measured again.
  ///
  /// @param target the same path, with the parameters of the read
  public void readFor(String target, Exchange receiver) {
    try {
      new ApiRequest(head.readOf(target), receiver, (same, _) -> same, this)
          .passes.begin(Charge.exempt(), null);
    } catch (QueryString.Malformed e) {
      receiver.send(ApiErrors.response(e));
    }
  }

  boolean isPartOfAnother() {
    return whole != null;
  }

  AuditTrail audit() {
    if (whole != null) {
      return whole.audit();
    }
    return exchange instanceof AuditTrail audited ? audited : AuditTrail.NONE;
  }

  public static ApiException badRequest(String message) {
    return new ApiException(ErrorKind.BAD_REQUEST, message);
  }

  public RequestHead head() {
    return head;
  }

  public Exchange exchange() {
    return exchange;
  }

  public GatewayPasses passes() {
    return passes;
  }

  public Responder responder() {
    return responder;
  }

  /// The time of [Api#clock] at which the request arrived.
  public long startNanos() {
    return startNanos;
  }

  long nanosHere() {
    return api().clock().nanos() - startNanos;
  }

  public Api api() {
    return head.api();
  }

  public Route route() {
    return head.route();
  }

  public boolean isWrite() {
    return head.isWrite();
  }

  public QueryString query() {
    return head.query();
  }

  /// The path after that of the route, as bytes.
  public Bytes rest() {
    return head.path().bytesFrom(route().path().length());
  }

  /// The path after that of the route, decoded as UTF-8.
  public String restText() {
    return head.path().textFrom(route().path().length());
  }

  /// A header's value; empty if it is missing.
  public String header(CharSequence name) {
    return head.headers().get(name, "");
  }

  public String effectiveToken() {
    return head.effectiveToken();
  }

  /// The agent and client that the request came from, if another agent forwarded it.
  public Optional<RequestOrigin> origin() {
    return Optional.ofNullable(head.origin());
  }

  /// The client's IP address, also for a forwarded request; empty on a Unix socket.
  public String clientIp() {
    RequestOrigin origin = head.origin();
    return origin != null ? origin.client() : exchange.address().name();
  }

  /// The caller as of the last authentication.
  public Caller caller() {
    return passes.caller();
  }

  /// Reads the body; a malformed one is a bad request. A large body is read on another thread, so
  /// this must be the last statement of its caller.
  ///
  /// @param then runs on the event loop. Check permissions there, because they may have changed
  /// @throws ApiException as [RequestBudget#rawBody], or if the body exceeds the [RequestBudget]
  public <T> void decode(BodyReader<T> reader, Consumer<T> then) {
    decode("Request decode failed: ", reader, then);
  }

  /// @param errorPrefix the beginning of the error about a malformed body
  public <T> void decode(String errorPrefix, BodyReader<T> reader, Consumer<T> then) {
    api().bodies().decode(this, errorPrefix, reader, then);
  }

  /// Runs an action, and passes its result to `then` on the event loop.
  public <R extends @Nullable Object> void run(Action<R> action, Consumer<R> then) {
    passes.run(action, then);
  }

  /// Runs an action, and responds with its result.
  public <R> void respond(Action<R> action, JsonType<R> type) {
    run(action, result -> json(json -> type.write(json, result)));
  }

  /// A response with the headers that all endpoints share.
  public Response reply(int status) {
    return responder.reply(status);
  }

  public void send(Response reply) {
    responder.send(reply);
  }

  /// Responds with status 200 and no body.
  public void ok() {
    send(reply(200));
  }

  /// Responds with status 200 and a JSON value.
  public void json(Json.Content content) {
    responder.json(reply(200), content);
  }

  /// Sends an error response, without a retry.
  public void sendError(Throwable problem) {
    responder.sendError(problem);
  }

  /// Ends this pass through the gateway. The [RetryLoop] decides whether the request is repeated,
  /// or gets an error response.
  public void fail(Throwable problem) {
    passes.fail(problem);
  }

  /// As [#follow], for an operation, which may send the request to another agent instead.
  public <R extends @Nullable Object> void whenAnswered(
      CompletableFuture<Routed<R>> operation, Consumer<Routed.Answered<R>> then) {
    follow(
        operation,
        routed -> {
          switch (routed) {
            case Routed.Answered<R> answered -> then.accept(answered);
            case Routed.Redirected<R>(Redirect redirect) -> passes.redirected(redirect);
          }
        });
  }

  /// Calls `then` with the future's value, on this request's event loop. A failed future results in
  /// an error response.
  public <T extends @Nullable Object> void follow(CompletableFuture<T> future, Consumer<T> then) {
    if (future.isDone()) {
      finish(future, then);
    } else {
      var _ = future.whenComplete((_, _) -> exchange.loop().execute(() -> finish(future, then)));
    }
  }

  private <T extends @Nullable Object> void finish(CompletableFuture<T> future, Consumer<T> then) {
    if (future.state() == Future.State.FAILED) {
      fail(future.exceptionNow());
      return;
    }
    try {
      then.accept(future.join());
    } catch (RuntimeException e) {
      fail(e);
    }
  }
}
