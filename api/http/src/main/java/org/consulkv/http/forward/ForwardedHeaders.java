package org.consulkv.http.forward;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.http.listener.Traceparent;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;

/// The request headers that are forwarded to other agents: all that endpoints read, and the request
/// ID.
final class ForwardedHeaders {
  private static final String TOKEN = "X-Consul-Token";

  private static final List<String> NAMES =
      List.of(
          TOKEN,
          "Authorization",
          "Cache-Control",
          "X-Forwarded-For",
          "X-Consul-Namespace",
          "X-Consul-Partition",
          Headers.WANTS_TIMELINE.toString());

  private ForwardedHeaders() {}

  /// Names and values alternate. If the caller sent no token, the default token of this agent is
  /// forwarded.
  static List<String> of(ApiRequest request) {
    List<String> found = new ArrayList<>(4);
    found.add(Traceparent.NAME);
    found.add(Traceparent.of(request.exchange().trace()));
    for (String name : NAMES) {
      String value =
          name.equals(TOKEN) && request.head().token().isEmpty()
              ? request.effectiveToken()
              : request.header(name);
      if (!value.isEmpty()) {
        found.add(name);
        found.add(value);
      }
    }
    return found;
  }

  /// Starts the trace of a forwarded request, with the ID that [#of] puts first.
  static RequestTrace trace(List<String> namesAndValues) {
    boolean hasId = namesAndValues.size() > 1 && namesAndValues.getFirst().equals(Traceparent.NAME);
    return Traceparent.start(hasId ? namesAndValues.subList(1, 2) : List.of());
  }

  /// @throws RpcException if a header name or value is malformed
  static HttpHeaders read(List<String> namesAndValues) {
    HttpHeaders headers = new DefaultHttpHeaders();
    try {
      for (int i = 0; i + 1 < namesAndValues.size(); i += 2) {
        headers.add(namesAndValues.get(i), namesAndValues.get(i + 1));
      }
    } catch (IllegalArgumentException e) {
      throw new RpcException(Reason.REFUSED, "malformed request: " + e.getMessage(), e);
    }
    return headers;
  }
}
