package org.consulkv.http;

import org.consulkv.http.listener.Exchange;
import org.consulkv.http.route.Api;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.routing.router.Router;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.gateway.Priority;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Placement;
import org.jspecify.annotations.Nullable;

/// **Decides when a valid request enters the gateway**: at once, in its turn among the
/// [StartupReads], or never, because of overload. In a storm most requests are refused, and skip
/// all later steps.
///
/// Threading: thread-safe; a request stays on its event loop.
final class RequestIntake {
  /// Null on a client agent.
  private final @Nullable StartupReads startup;

  RequestIntake(Agent agent, WaitTimes waits) {
    startup = agent.server().map(it -> new StartupReads(agent, it.replica(), waits)).orElse(null);
  }

  void serve(ApiRequest request) {
    RuntimeException overload = refusal(request);
    if (overload != null) {
      request.passes().shed(overload);
    } else if (startup != null) {
      startup.serveInTurn(request);
    } else {
      request.passes().serve();
    }
  }

  /// Returns the error for a request that is refused or dropped, and counts it; otherwise null.
  private static @Nullable RuntimeException refusal(ApiRequest request) {
    boolean isWrite = request.isWrite();
    if (request.passes().placement() != (isWrite ? Placement.LEADER : Placement.HEALTHY_SERVER)) {
      return null;
    }
    Exchange exchange = request.exchange();
    AdmissionQueue queue = queueOf(request);
    boolean mayBeDead = queue.isOverloaded() || exchange.isFirstOfConnection();
    if (!mayBeDead || !isOrdinaryHere(request)) {
      return null;
    }
    // Only the operation of a read knows whether it has priority.
    boolean isRefusable = isWrite && queue.isOverloaded();
    if (!isRefusable && !exchange.hasClientGivenUp(0)) {
      return null;
    }
    CallerId caller = RequestBudget.knownCallerId(request);
    RuntimeException refusal =
        isRefusable ? queue.refuseOnArrival(caller, exchange.bodyLength()) : null;
    if (refusal == null && exchange.hasClientGivenUp(0)) {
      refusal = queue.dropOnArrival();
    }
    if (refusal != null) {
      request.api().gateway().countRefusal(caller, isWrite);
    }
    return refusal;
  }

  /// The queue that a request will most likely reach on this agent.
  private static AdmissionQueue queueOf(ApiRequest request) {
    Api api = request.api();
    Router router = api.router();
    if (request.isWrite()) {
      return router.leads() ? api.gateway().admission().writes() : router.forwarding().writes();
    }
    return readsOf(api);
  }

  private static AdmissionQueue readsOf(Api api) {
    return api.isServer() ? api.gateway().admission().reads() : api.router().forwarding().reads();
  }

  /// Counts a request whose client has given up before it could send it. Its kind is unknown, so it
  /// counts as a read. Without this, an agent that is late for every handshake would look idle.
  public static void countUnreadRequest(Api api) {
    var _ = readsOf(api).dropOnArrival();
  }

  private static boolean isOrdinaryHere(ApiRequest request) {
    WriteAttempt attempt = request.exchange().attempt();
    return !request.head().namesOtherDatacenter()
        && (attempt == null || !attempt.isInquiry())
        && request.passes().priority() == Priority.ORDINARY;
  }
}
