package org.consulkv.http.cluster.doctor;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.consulkv.http.cluster.doctor.Examination.Reply;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Subrequest;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.operation.Placement;

/// `GET /v1/internal/doctor`.
///
/// The route is open, because it must also explain why the agent cannot check tokens. It reveals
/// nothing by itself: it reads each fact with a request of its own, from the caller's address and
/// with the caller's token. Permissions, blocked endpoints, rate limits and the audit log apply to
/// those requests as if the caller had sent them.
///
/// Threading: thread-safe. An examination runs on a virtual thread.
public final class FindingsRoute {
  /// For a whole examination. Longer than an agent waits for servers, so that its own explanation
  /// arrives.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// The pause after a request that a rate limit has refused. Also the shortest timeout of one.
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /// Enough for the list of 50,000 members.
  private static final long MAX_REPLY_BYTES = 16 << 20;

  private final BiFunction<HttpRequest, SocketAddress, RequestHandler> dispatcher;

  /// Each examination holds the list of all members.
  private final FairQueue examinations =
      FairQueue.forHolding(
          4, QueueLimits.of(64, Duration.ofSeconds(10), Overload.of("examinations")));

  /// @param dispatcher opens a request of a client
  public FindingsRoute(BiFunction<HttpRequest, SocketAddress, RequestHandler> dispatcher) {
    this.dispatcher = dispatcher;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/internal/doctor")
        .on("GET", RouteGuard.NONE, this::findings)
        .describe("listFindings", "Diagnose the agent and its cluster", ApiType.OBJECT)
        .takes(Parameter.IGNORE)
        .answeredBy(Placement.AGENT);
  }

  private void findings(ApiRequest request) {
    var report = new Report(request.query().all(Parameter.IGNORE));
    String token = request.head().token();
    if (!token.isEmpty() && HttpHeaderValidationUtil.validateValidHeaderValue(token) >= 0) {
      throw ApiRequest.badRequest("Invalid token: it contains a control character");
    }
    request.exchange().trace().waitUntilEnd(); // probes that time out are no slow request
    CallerId caller = request.passes().callerId();
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    var examination =
        new Examination(path -> get(request.exchange(), path, token, deadlineNanos), report);
    request.follow(
        CompletableFuture.supplyAsync(
            () -> examine(caller, examination), Thread::startVirtualThread),
        result -> request.json(json -> Report.JSON.write(json, result)));
  }

  private Report.Result examine(CallerId caller, Examination examination) {
    try (FairQueue.Slot _ = examinations.await(caller)) {
      return examination.run();
    }
  }

  private CompletableFuture<Reply> get(
      Exchange client, String path, String token, long deadlineNanos) {
    long leftNanos = Math.max(RETRY_DELAY.toNanos(), deadlineNanos - System.nanoTime());
    var late = Reply.missing("no answer within " + TIMEOUT.toSeconds() + " s");
    Executor afterPause =
        CompletableFuture.delayedExecutor(RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    return send(client, path, token)
        .completeOnTimeout(late, leftNanos, TimeUnit.NANOSECONDS)
        .thenCompose(reply ->
            reply.isRefusal() && leftNanos > RETRY_DELAY.toNanos()
                ? CompletableFuture.completedFuture(path)
                    .thenComposeAsync(same -> get(client, same, token, deadlineNanos), afterPause)
                : CompletableFuture.completedFuture(reply));
  }

  private CompletableFuture<Reply> send(Exchange client, String path, String token) {
    var head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path);
    head.headers().set("X-Consul-Token", token);
    var response = new CompletableFuture<Response>();
    var receiver =
        new Subrequest(client) {
          @Override
          public void send(Response reply) {
            response.complete(reply);
          }

          @Override
          public void setPending(PendingResponse answer) {
            // None of the requests is a blocking query, so each ends by itself.
          }
        };
    client.loop().execute(() -> dispatcher.apply(head, client.client()).handle(receiver));
    return response.thenApplyAsync(FindingsRoute::read, Thread::startVirtualThread);
  }

  private static Reply read(Response response) {
    return response
        .takeBody(MAX_REPLY_BYTES)
        .map(body ->
            new Reply(
                response.status(), new String(body, StandardCharsets.UTF_8), response.errorKind()))
        .orElse(Reply.missing("the response is too long"));
  }
}
