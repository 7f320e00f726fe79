package org.consulkv.http.route;

import org.consulkv.http.request.QueryString;
import org.consulkv.server.engine.error.ApiException;

/// Selects the requests that a client agent may be able to answer from a view. Default reads that
/// do not block are forwarded, because confirming a view takes as long.
public final class ViewedRequests {
  private ViewedRequests() {}

  /// Whether this agent parses the request, and does not forward it at once. Servers check its
  /// token, when they send the view or get the request.
  public static boolean includes(ApiRequest request) {
    if (!request.api().hasViews()
        || !request.route().has(Route.Trait.VIEWED)
        || !request.methodName().equals("GET")) {
      return false;
    }
    QueryString query = request.query();
    String datacenter = request.datacenter();
    return (datacenter.isEmpty() || datacenter.equals(request.agentDatacenter()))
        && !query.has("consistent")
        && (query.has("index")
            || query.has("cached")
            || query.has("stale")
            || query.has("max_stale")
            || !request.settings().discoveryMaxStale().isZero());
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
      request.api().forwarder().of(request).toServer();
    }
  }
}
