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
  public static boolean includes(RequestHead head) {
    Route route = head.route();
    if (head.api().isServer() ? !asksOtherDatacenter(head) : !head.methodName().equals("GET")) {
      return false;
    }
    boolean hasRows = route.has(Route.Trait.VIEWED);
    QueryString query = head.query();
    return (hasRows || route.has(Route.Trait.CACHED) || route.has(Route.Trait.CACHED_AND_REFRESHED))
        && !query.has("consistent")
        && (mayBeStale(head) || (hasRows && query.has("index") && !head.namesOtherDatacenter()));
  }

  /// Whether a parameter or the agent's configuration may permit a stale answer.
  static boolean mayBeStale(RequestHead head) {
    QueryString query = head.query();
    return !query.has("consistent")
        && (query.has("cached")
            || query.has("stale")
            || query.has("max_stale")
            || !head.settings().discoveryMaxStale().isZero());
  }

  /// A token that this server does not know may be a local one of the other datacenter, so that one
  /// decides each time.
  private static boolean asksOtherDatacenter(RequestHead head) {
    return head.namesOtherDatacenter()
        && head.query().has("cached")
        && head.methodName().equals("GET")
        && head.origin() == null
        && head.api().router().knows(head.datacenter())
        && head.api().access().isValid(head.effectiveToken());
  }

  /// The datacenter whose data the request reads.
  public static String datacenter(RequestHead head) {
    return head.namesOtherDatacenter() ? head.datacenter() : head.api().config().datacenter();
  }

  /// Lets a server answer a request that the cache cannot.
  public static void forward(ApiRequest request) {
    request.exchange().trace().enter(Phase.FORWARDING);
    request
        .passes()
        .redirected(
            request.api().isServer()
                ? Redirect.to(new Destination.Datacenter(request.head().datacenter()))
                : Redirect.TO_SERVER);
  }

  /// Calls the endpoint. A server reports what is wrong with a request that this agent parses,
  /// because only a caller that it has authenticated may learn that.
  static void translate(ApiRequest request, Route.Endpoint endpoint) {
    try {
      endpoint.answer(request);
    } catch (ApiException invalid) {
      if (!includes(request.head())) {
        throw invalid;
      }
      forward(request);
    }
  }
}
