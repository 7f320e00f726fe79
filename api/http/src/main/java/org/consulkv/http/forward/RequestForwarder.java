package org.consulkv.http.forward;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.CacheConfig;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.Forwarder;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.Route;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.cache.CacheLimits;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.Router.Destination;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.OperationExecutor;
import org.jspecify.annotations.Nullable;

/// Forwards requests to other agents and relays their responses.
///
/// If no agent can answer, a request is held and retried where this is safe: always if it had no
/// effect, and only for reads if the response was lost.
///
/// Threading: thread-safe.
public final class RequestForwarder implements Forwarder {

  private final Router router;
  private final boolean server;
  private final ForwardTimeouts timeouts;
  private final ReadYourWrites readYourWrites;
  private final StreamingForwarder streams;
  private final CachingForwarder caching;

  /// @param server empty on a client agent
  /// @param mayBlock runs blocking work
  public RequestForwarder(
      Router router,
      Optional<Server> server,
      ForwardTimeouts timeouts,
      CacheConfig cache,
      Executor mayBlock) {
    this.router = router;
    this.server = server.isPresent();
    this.timeouts = timeouts;
    readYourWrites = new ReadYourWrites(server, router.timers());
    streams = new StreamingForwarder(router, readYourWrites, mayBlock);
    caching = new CachingForwarder(router, timeouts, CacheLimits.of(cache, HeapShare.AGENT_CACHE));
  }

  @Override
  public boolean isServer() {
    return server;
  }

  @Override
  public boolean leads() {
    return router.leads();
  }

  @Override
  public boolean knows(String datacenter) {
    return router.knows(datacenter);
  }

  @Override
  public void toLeader(ApiCall call) {
    sendToLeader(call, false);
  }

  @Override
  public void preferLeader(ApiCall call) {
    sendToLeader(call, true);
  }

  private void sendToLeader(ApiCall call, boolean mayAnswerHere) {
    if (call.exchange().returnForRetry() || refuseLoop(call)) {
      return;
    }
    if (streams(call)) {
      streams.send(call, new Destination.Leader(), request(call, true));
      return;
    }
    RoutedCall routed = routedCall(call, true);
    CompletableFuture<Optional<Bytes>> answer =
        router.toLeader(mayAnswerHere ? routed.withoutWaiting() : routed);
    cancelOnDisconnect(call, answer);
    var _ =
        answer.whenComplete((found, failure) -> {
          if (answer.isCancelled()) {
            return; // the client has disconnected
          }
          if (failure == null && found.isPresent()) {
            relayWhenApplied(call, new Destination.Leader(), found.get());
          } else if (failure != null && ApiErrors.asApi(failure).kind() != ErrorKind.NO_LEADER) {
            call.sendError(failure);
          } else if (failure == null || mayAnswerHere) {
            call.exchange().loop().execute(call::answerHere);
          } else {
            OperationExecutor operations = call.api().operations();
            call.sendError(
                isLocalRead(call) && !operations.hasValidState() ? operations.refusal() : failure);
          }
        });
  }

  /// Whether a healthy follower would answer the request itself.
  private static boolean isLocalRead(ApiCall call) {
    return call.scope() == Route.Scope.SERVER;
  }

  @Override
  public void toServer(ApiCall call) {
    toAnyServer(call, router.anyServer(), router::toServer);
  }

  @Override
  public void toDatacenter(ApiCall call, String datacenter) {
    if (!refuseLoop(call)) {
      toAnyServer(
          call,
          new Destination.Datacenter(datacenter),
          routedCall -> router.toDatacenter(datacenter, routedCall));
    }
  }

  private void toAnyServer(
      ApiCall call,
      Destination destination,
      Function<RoutedCall, CompletableFuture<Bytes>> sender) {
    if (streams(call)) {
      streams.send(call, destination, request(call, false));
      return;
    }
    Runnable uncached =
        () -> relayed(call, sender.apply(routedCall(call, false)), relayFrom(destination), null);
    if (caching.handles(call) && !isForeignToken(call)) {
      relayed(call, caching.forward(call, sender), CachingForwarder::relay, uncached);
    } else {
      uncached.run();
    }
  }

  /// Whether this server cannot confirm the token. It may be a local one of the other datacenter,
  /// so that one decides each time.
  private boolean isForeignToken(ApiCall call) {
    return server && call.api().access().hasExpired(call.effectiveToken());
  }

  @Override
  public boolean retry(ApiCall call) {
    return server
        && !streams(call)
        && router.hold(
            call.startNanos(), () -> call.exchange().loop().execute(() -> toLeader(call)));
  }

  /// Refuses a request that was forwarded too often: agents that disagree about the leader or a
  /// datacenter's name could forward it forever.
  private static boolean refuseLoop(ApiCall call) {
    if (call.origin().filter(origin -> !origin.mayBeForwarded()).isEmpty()) {
      return false;
    }
    call.sendError(new ApiException(ErrorKind.NO_LEADER, "the request was forwarded too often"));
    return true;
  }

  private static boolean streams(ApiCall call) {
    return call.route().has(Route.Trait.STREAMS_BODY);
  }

  private RoutedCall routedCall(ApiCall call, boolean onlyLeader) {
    boolean read = call.methodName().equals("GET");
    boolean immediate = read && !call.query().has("index");
    return new RoutedCall(
        ApiCalls.API.name(),
        ApiCalls.API.encodeRequest(request(call, onlyLeader)),
        read,
        read ? timeouts.of(call.query()) : timeouts.ofWrites(),
        // A read may have been blocking on the previous leader for minutes.
        onlyLeader && isLocalRead(call) ? router.nanos() : call.startNanos(),
        answer -> immediate || ForwardedResponse.decode(answer).status() >= 500);
  }

  private static ForwardedRequest request(ApiCall call, boolean onlyLeader) {
    boolean streams = streams(call);
    return new ForwardedRequest(
        call.methodName(),
        call.target(),
        ForwardedHeaders.of(call),
        streams ? Bytes.EMPTY : Bytes.owning(call.exchange().body()),
        streams ? 0 : call.exchange().bodyLength(),
        RequestOrigin.of(call, onlyLeader),
        true);
  }

  /// Sends a response of another agent to the client.
  private interface Relay<T> {
    void send(ApiCall call, T answer);
  }

  /// @param uncached forwards the request again if its response is too long for the cache
  private static <T> void relayed(
      ApiCall call, CompletableFuture<T> answer, Relay<T> relay, @Nullable Runnable uncached) {
    cancelOnDisconnect(call, answer);
    var _ =
        answer.whenComplete((found, failure) -> {
          if (answer.isCancelled()) {
            return; // the client has disconnected
          }
          if (failure != null && uncached != null && CachingForwarder.isTooLong(failure)) {
            call.exchange().loop().execute(uncached);
          } else if (failure != null) {
            CachingForwarder.refusal(failure)
                .ifPresentOrElse(call::send, () -> call.sendError(failure));
          } else {
            relay(call, found, relay);
          }
        });
  }

  /// Relays the response to a write once this server has applied it.
  private void relayWhenApplied(ApiCall call, Destination leader, Bytes answer) {
    ForwardedResponse response;
    try {
      response = ForwardedResponse.decode(answer);
    } catch (RuntimeException e) {
      call.sendError(e);
      return;
    }
    Runnable relay = () -> relay(call, response, (_, _) -> relayFrom(leader, call, response));
    if (call.methodName().equals("GET") || isLocalRead(call)) {
      relay.run();
    } else {
      var _ = readYourWrites.reached(response.applied()).thenRun(relay);
    }
  }

  private Relay<Bytes> relayFrom(Destination destination) {
    return (call, answer) -> relayFrom(destination, call, ForwardedResponse.decode(answer));
  }

  /// Relays the response. If it is too long for a message, the request is repeated as a stream,
  /// without blocking: the blocking query has already ended.
  private void relayFrom(Destination destination, ApiCall call, ForwardedResponse response) {
    if (!response.isLong()) {
      call.send(response.reply());
    } else if (!call.exchange().returnForStreaming()) {
      streams.send(
          call,
          destination,
          request(call, destination instanceof Destination.Leader).withoutWaiting());
    }
  }

  private static <T> void relay(ApiCall call, T answer, Relay<T> relay) {
    try {
      relay.send(call, answer);
    } catch (RuntimeException e) {
      call.sendError(e);
    }
  }

  /// Cancels a forwarded read if the client disconnects. Writes are not cancelled, because they may
  /// already have been executed.
  private static void cancelOnDisconnect(ApiCall call, CompletableFuture<?> answer) {
    if (!call.methodName().equals("GET") || answer.isDone()) {
      return;
    }
    call.exchange()
        .setPending(
            new PendingResponse() {
              @Override
              public boolean isForChange() {
                return !call.query().first("index").isEmpty();
              }

              @Override
              public void onClientDisconnected() {
                answer.cancel(false);
              }

              @Override
              public void answerNow() {
                answer.completeExceptionally(
                    new ApiException(ErrorKind.OVERLOADED, "this agent is stopping"));
              }
            });
  }
}
