package org.consulkv.http.route;

import org.consulkv.http.request.QueryString;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Redirect;

/// Selects the requests that this agent may be able to answer from its cache. It parses those, and
/// does not forward them at once. Servers check their tokens, when they send the view or get the
/// request.
public final class ViewedRequests {
  private ViewedRequests() {}

  /// Default reads that do not block are forwarded, because confirming a view takes as long.
  public static boolean includes(ApiRequest request) {
    Route route = request.route();
    if (request.api().isServer()
        ? !asksOtherDatacenter(request)
        : !request.methodName().equals("GET")) {
      return false;
    }
    boolean hasRows = route.has(Route.Trait.VIEWED);
    QueryString query = request.query();
    return (hasRows || route.has(Route.Trait.CACHED) || route.has(Route.Trait.CACHED_AND_REFRESHED))
        && !query.has("consistent")
        && (mayBeStale(request) || (hasRows && query.has("index") && !leavesDatacenter(request)));
  }

  /// Whether a parameter or the agent's configuration may permit a stale answer.
  static boolean mayBeStale(ApiRequest request) {
    QueryString query = request.query();
    return !query.has("consistent")
        && (query.has("cached")
            || query.has("stale")
            || query.has("max_stale")
            || !request.settings().discoveryMaxStale().isZero());
  }

  /// A token that this server does not know may be a local one of the other datacenter, so that one
  /// decides each time.
  private static boolean asksOtherDatacenter(ApiRequest request) {
    return leavesDatacenter(request)
        && request.query().has("cached")
        && request.methodName().equals("GET")
        && request.origin().isEmpty()
        && request.api().forwarder().knows(request.datacenter())
        && request.api().access().isValid(request.effectiveToken());
  }

  private static boolean leavesDatacenter(ApiRequest request) {
    String named = request.datacenter();
    return !named.isEmpty() && !named.equals(request.api().config().datacenter());
  }

  /// The datacenter whose data the request reads.
  public static String datacenter(ApiRequest request) {
    return leavesDatacenter(request) ? request.datacenter() : request.api().config().datacenter();
  }

  /// Lets a server answer a request that the cache cannot.
  public static void forward(ApiRequest request) {
    request.exchange().trace().enter(Phase.FORWARDING);
    request.redirected(
        request.api().isServer()
            ? Redirect.to(new Destination.Datacenter(request.datacenter()))
            : Redirect.TO_SERVER);
  }

  /// Calls the endpoint. A server reports what is wrong with a request that this agent parses,
  /// because only a caller that it has authenticated may learn that.
  static void translate(ApiRequest request, Route.Endpoint endpoint) {
    try {
      endpoint.answer(request);
    } catch (ApiException invalid) {
      if (!includes(request)) {
        throw invalid;
      }
      forward(request);
    }
  }
}
