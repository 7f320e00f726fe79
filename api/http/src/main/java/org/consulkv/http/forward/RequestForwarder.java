package org.consulkv.http.forward;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Forwarder;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.Route;
import org.consulkv.limits.turns.Turns;
import org.consulkv.limits.turns.Turns.QueueLimits;
import org.consulkv.node.cache.Views;
import org.consulkv.node.router.ReadYourWrites;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.Router.Destination;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.gateway.Forward;
import org.consulkv.server.engine.log.ReplicaStatus;

/// Forwards requests to other agents and relays their responses.
///
/// If no agent can answer, a request is held and retried where this is safe: always if it had no
/// effect, and only for reads if the response was lost.
///
/// Threading: thread-safe.
public final class RequestForwarder implements Forwarder {

  /// Calls share one connection to a server, on which a short one waits for the bodies before it.
  /// So larger bodies than this take a slot for each such part, and their callers take turns.
  private static final int BYTES_PER_SLOT = 16 << 10;

  /// One caller gets half of them.
  private static final int BODY_SLOTS = 64;

  private static final int MAX_WAITING = 4096;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final Turns largeBodies =
      Turns.forHolding(
          BODY_SLOTS, QueueLimits.of(MAX_WAITING, MAX_WAIT, Overload.of("large requests")));
  private final Router router;
  private final Views views;
  private final Optional<ReplicaStatus> replica;
  private final ForwardTimeouts timeouts;
  private final ReadYourWrites readYourWrites;
  private final StreamingForwarder streams;

  /// @param server empty on a client agent
  /// @param mayBlock runs blocking work
  public RequestForwarder(
      Router router,
      Views views,
      Optional<Server> server,
      ForwardTimeouts timeouts,
      Executor mayBlock) {
    this.router = router;
    this.views = views;
    replica = server.map(Server::replica);
    this.timeouts = timeouts;
    readYourWrites = new ReadYourWrites(server, router.timers());
    streams = new StreamingForwarder(router, readYourWrites, mayBlock);
  }

  @Override
  public Forward of(ApiRequest request) {
    return new Forward() {
      private boolean hasAskedOthers;

      @Override
      public boolean knows(String datacenter) {
        return router.knows(datacenter);
      }

      @Override
      public void toServer() {
        toAnyServer(request, router.anyServer(), router::toServer);
      }

      @Override
      public void toDatacenter(String datacenter) {
        if (!refuseLoop(request)) {
          toAnyServer(
              request,
              new Destination.Datacenter(datacenter),
              call -> router.toDatacenter(datacenter, call));
        }
      }

      @Override
      public void toPrimary(String datacenter) {
        request.overrideParameter("dc", datacenter);
        toDatacenter(datacenter);
      }

      @Override
      public void toLeader(Runnable here) {
        sendToLeader(request, false, true, here);
      }

      @Override
      public void readFromLeader(boolean waits, Runnable here) {
        sendToLeader(request, true, waits, here);
      }

      // The other servers are asked once. After that the request waits for this one, which loads
      // its files or learns of a leader meanwhile.
      @Override
      public boolean toOtherServer(Runnable again) {
        if (request.exchange().returnToSender()) {
          return true;
        }
        if (hasAskedOthers || streams(request)) {
          awaitState(request, again);
        } else {
          hasAskedOthers = true;
          askOtherServers(request, again);
        }
        return true;
      }

      @Override
      public boolean retry(Runnable here) {
        return request.exchange().returnForRetry()
            || (!streams(request)
                && router.hold(
                    RequestBudget.knownCallerId(request),
                    request.startNanos(),
                    () -> request.exchange().loop().execute(() -> toLeader(here))));
      }
    };
  }

  private void askOtherServers(ApiRequest request, Runnable again) {
    RoutedCall call = routedCall(request, false, request.startNanos()).withoutWaiting();
    CompletableFuture<Bytes> answer = inTurn(request, call, router::toServer);
    cancelOnDisconnect(request, answer);
    AsyncErrors.whenDone(
        answer,
        (found, failure) -> {
          if (failure == null) {
            relay(request, router.anyServer(), found);
          } else if (RpcErrors.isOutage(failure)
              && ApiErrors.asApi(failure).kind() == ErrorKind.REFUSED) {
            request.exchange().loop().execute(again); // no server has executed it
          } else if (!answer.isCancelled()) {
            request.sendError(failure);
          }
        });
  }

  private void awaitState(ApiRequest request, Runnable again) {
    if (!router.hold(
        RequestBudget.knownCallerId(request),
        request.startNanos(),
        () -> request.exchange().loop().execute(again))) {
      request.sendError(
          request.isWrite()
              ? new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER)
              : replica.orElseThrow().refusal());
    }
  }

  /// @param isRead whether a healthy follower would answer the request itself
  private void sendToLeader(ApiRequest request, boolean isRead, boolean waits, Runnable here) {
    if (request.exchange().returnForRetry() || refuseLoop(request)) {
      return;
    }
    if (streams(request)) {
      streams.send(request, new Destination.Leader(), request(request, true));
      return;
    }
    // A read may have been blocking on the previous leader for minutes.
    RoutedCall routed = routedCall(request, true, isRead ? router.nanos() : request.startNanos());
    CompletableFuture<Optional<Bytes>> answer =
        inTurn(request, waits ? routed : routed.withoutWaiting(), router::toLeader);
    cancelOnDisconnect(request, answer);
    var _ =
        answer.whenComplete((found, failure) -> {
          if (answer.isCancelled()) {
            return; // the client has disconnected
          }
          if (failure == null && found.isPresent()) {
            relayWhenApplied(request, isRead, found.get());
          } else if (failure != null && ApiErrors.asApi(failure).kind() != ErrorKind.NO_LEADER) {
            request.sendError(failure);
          } else if (failure == null || !waits) {
            request.exchange().loop().execute(here);
          } else {
            ReplicaStatus state = replica.orElseThrow();
            request.sendError(isRead && !state.hasValidState() ? state.refusal() : failure);
          }
        });
  }

  private void toAnyServer(
      ApiRequest request,
      Destination destination,
      Function<RoutedCall, CompletableFuture<Bytes>> sender) {
    if (streams(request)) {
      streams.send(request, destination, request(request, false));
      return;
    }
    CompletableFuture<Bytes> answer =
        inTurn(request, routedCall(request, false, request.startNanos()), sender);
    cancelOnDisconnect(request, answer);
    AsyncErrors.whenDone(
        answer,
        (found, failure) -> {
          if (failure == null) {
            relay(request, destination, found);
          } else if (!answer.isCancelled()) {
            request.sendError(failure);
          }
        });
  }

  private <T> CompletableFuture<T> inTurn(
      ApiRequest request, RoutedCall call, Function<RoutedCall, CompletableFuture<T>> sender) {
    int slots = call.request().length() / BYTES_PER_SLOT;
    if (slots == 0 || !request.isWrite()) { // a read may block, and must stay cancellable
      return sender.apply(call);
    }
    return RequestBudget.callerId(request)
        .thenCompose(caller -> largeBodies.run(caller, slots, 0, () -> sender.apply(call)));
  }

  /// Refuses a request that was forwarded too often: agents that disagree about the leader or a
  /// datacenter's name could forward it forever.
  private static boolean refuseLoop(ApiRequest request) {
    if (request.origin().filter(origin -> !origin.mayBeForwarded()).isEmpty()) {
      return false;
    }
    request.sendError(new ApiException(ErrorKind.NO_LEADER, "the request was forwarded too often"));
    return true;
  }

  private static boolean streams(ApiRequest request) {
    return request.route().has(Route.Trait.STREAMS_BODY);
  }

  private RoutedCall routedCall(ApiRequest request, boolean onlyLeader, long sinceNanos) {
    boolean read = request.methodName().equals("GET");
    boolean immediate = read && !request.query().has("index");
    return new RoutedCall(
        ApiCalls.API.name(),
        ApiCalls.API.encodeRequest(request(request, onlyLeader)),
        read,
        read ? timeouts.of(request.query()) : timeouts.ofWrites(),
        sinceNanos,
        answer -> immediate || ForwardedResponse.decode(answer).status() >= 500,
        () -> RequestBudget.knownCallerId(request));
  }

  private static ForwardedRequest request(ApiRequest request, boolean onlyLeader) {
    boolean streams = streams(request);
    return new ForwardedRequest(
        request.methodName(),
        request.target(),
        ForwardedHeaders.of(request),
        streams ? Bytes.EMPTY : Bytes.owning(request.exchange().body()),
        streams ? 0 : request.exchange().bodyLength(),
        RequestOrigin.of(request, onlyLeader),
        true);
  }

  /// Relays the response to a write once this server has applied it.
  private void relayWhenApplied(ApiRequest request, boolean isRead, Bytes answer) {
    ForwardedResponse response;
    try {
      response = ForwardedResponse.decode(answer);
    } catch (RuntimeException e) {
      request.sendError(e);
      return;
    }
    Runnable relay = () -> relay(request, new Destination.Leader(), () -> response);
    if (request.methodName().equals("GET") || isRead) {
      relay.run();
    } else {
      var _ = readYourWrites.reached(response.applied()).thenRun(relay);
    }
  }

  private void relay(ApiRequest request, Destination destination, Bytes answer) {
    relay(request, destination, () -> ForwardedResponse.decode(answer));
  }

  /// Relays the response. If it is too long for a message, the request is repeated as a stream,
  /// without blocking: the blocking query has already ended.
  private void relay(
      ApiRequest request, Destination destination, Supplier<ForwardedResponse> answer) {
    try {
      ForwardedResponse response = answer.get();
      if (response.status() == 403 && replica.isEmpty()) {
        views.recheck(request.effectiveToken());
      }
      if (!response.isLong()) {
        request.send(response.reply());
      } else if (!request.exchange().returnForStreaming()) {
        streams.send(
            request,
            destination,
            request(request, destination instanceof Destination.Leader).withoutWaiting());
      }
    } catch (RuntimeException e) {
      request.sendError(e);
    }
  }

  /// Cancels a forwarded read if the client disconnects. Writes are not cancelled, because they may
  /// already have been executed.
  private static void cancelOnDisconnect(ApiRequest request, CompletableFuture<?> answer) {
    if (!request.methodName().equals("GET") || answer.isDone()) {
      return;
    }
    request
        .exchange()
        .setPending(
            new PendingResponse() {
              @Override
              public boolean isForChange() {
                return !request.query().first("index").isEmpty();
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
