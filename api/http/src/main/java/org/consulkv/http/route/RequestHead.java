package org.consulkv.http.route;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Objects;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.request.RequestPath;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.engine.operation.Placement;
import org.jspecify.annotations.Nullable;

/// **What a request asks for**: all that is known before its body arrives. No stage changes it.
///
/// @param target path and query as the client sent them
/// @param query empty if it is malformed
/// @param malformed why the query cannot be parsed; null if it can
/// @param origin the agent and client that the request came from; null unless another agent
///   forwarded it
/// @param settings those of the agent that the client is connected to
public record RequestHead(
    Api api,
    Route route,
    String methodName,
    RequestPath path,
    String target,
    QueryString query,
    QueryString.@Nullable Malformed malformed,
    HttpHeaders headers,
    @Nullable RequestOrigin origin,
    ResponseSettings settings) {

  public static RequestHead parse(
      Api api,
      Route route,
      String method,
      RequestPath path,
      String target,
      HttpHeaders headers,
      @Nullable RequestOrigin origin) {
    QueryString query = QueryString.EMPTY;
    QueryString.Malformed malformed = null;
    try {
      query = QueryString.of(target);
    } catch (QueryString.Malformed e) {
      malformed = e;
    }
    ResponseSettings settings = origin == null ? api.config().answers() : origin.settings();
    return new RequestHead(
        api, route, method, path, target, query, malformed, headers, origin, settings);
  }

  /// The head of a read for this request: the same path, with other parameters.
  RequestHead readOf(String other) throws QueryString.Malformed {
    QueryString its = QueryString.of(other);
    return new RequestHead(
        api, route, methodName, path, other, its, null, headers, origin, settings.compact());
  }

  /// Whether the route supports the request's method.
  public boolean hasMethod() {
    return route.method(methodName) != null;
  }

  Route.Method method() {
    return Objects.requireNonNull(route.method(methodName), "the route does not have this method");
  }

  /// Whether the request's method is one that changes something.
  public boolean isWrite() {
    return switch (methodName) {
      case "PUT", "POST", "DELETE", "PATCH" -> true;
      default -> false;
    };
  }

  /// The largest request body in bytes.
  public long bodyLimit() {
    return hasMethod() ? method().bodyLimit() : HttpLimits.SMALL_REQUEST_BYTES;
  }

  /// Whether the body is read while the request is answered.
  public boolean streamsBody() {
    return route.has(Route.Trait.STREAMS_BODY) && methodName.equals("PUT") && hasMethod();
  }

  /// Where the request is sent before its body is parsed, unless it is [late][Arrival#isLate].
  Placement placement() {
    boolean staysHere = route.has(Route.Trait.PRESENCE) && query.has(Parameter.PRESENCE);
    return staysHere || ViewedRequests.includes(this) ? Placement.AGENT : method().placement();
  }

  /// The datacenter that the parameters name; empty if there is none.
  public String datacenter() {
    String dc = query.first("dc");
    return dc.isEmpty() ? query.first("datacenter") : dc;
  }

  /// Whether it is an acquisition that takes its place in the queue of a lock.
  public boolean queuesForLock() {
    return !query().isEmpty()
        && methodName.equals("PUT")
        && query().hasUnlessFalse(Parameter.QUEUE)
        && query().has(Parameter.ACQUIRE)
        && route().path().equals("/v1/kv/");
  }

  /// Whether the parameters name another datacenter than that of this agent.
  public boolean namesOtherDatacenter() {
    String named = datacenter();
    return !named.isEmpty() && !named.equals(api.config().datacenter());
  }

  /// The caller's token: `?token`, then `X-Consul-Token`, then a bearer token; empty if there is
  /// none.
  public String token() {
    String given = query.first("token");
    return given.isEmpty() ? Headers.token(headers) : given;
  }

  /// The token that the request is authorized with: the caller's, or else the default token of the
  /// agent that the client is connected to.
  public String effectiveToken() {
    String sent = token();
    return sent.isEmpty() && origin == null ? api.access().defaultToken() : sent;
  }

  /// The name of the agent that the client is connected to.
  public String nodeName() {
    return origin == null ? api.config().nodeName() : origin.node();
  }

  /// The datacenter of the agent that the client is connected to.
  public String agentDatacenter() {
    return origin == null ? api.config().datacenter() : origin.datacenter();
  }

  /// Whether JSON responses are indented.
  public boolean pretty() {
    return settings.pretty() || query.has("pretty");
  }

  /// Without the parameters and headers, which may contain a token.
  @Override
  public String toString() {
    return methodName + " " + route.path();
  }
}
