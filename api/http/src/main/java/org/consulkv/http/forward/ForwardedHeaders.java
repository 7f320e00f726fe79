package org.consulkv.http.forward;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;

/// The request headers that are forwarded to other agents: all that endpoints read.
final class ForwardedHeaders {
  private static final String TOKEN = "X-Consul-Token";

  private static final List<String> NAMES =
      List.of(
          TOKEN,
          "Authorization",
          "Cache-Control",
          "X-Forwarded-For",
          "X-Consul-Namespace",
          "X-Consul-Partition");

  /// The headers that determine the caller's permissions.
  private static final List<String> IDENTITY =
      List.of(TOKEN, "Authorization", "X-Consul-Namespace", "X-Consul-Partition");

  /// The headers that determine the caller's permissions and address.
  private static final List<String> IDENTITY_AND_ADDRESS =
      Stream.concat(IDENTITY.stream(), Stream.of("X-Forwarded-For")).toList();

  private ForwardedHeaders() {}

  /// All headers to forward; names and values alternate.
  static List<String> of(ApiRequest request) {
    return of(request, NAMES);
  }

  /// The headers that determine the caller's permissions; names and values alternate.
  static List<String> identity(ApiRequest request) {
    return of(request, IDENTITY);
  }

  /// The headers that determine the caller's permissions and address; names and values alternate.
  static List<String> identityAndAddress(ApiRequest request) {
    return of(request, IDENTITY_AND_ADDRESS);
  }

  /// If the caller sent no token, the default token of this agent is forwarded.
  private static List<String> of(ApiRequest request, List<String> names) {
    List<String> found = new ArrayList<>(2);
    for (String name : names) {
      String value =
          name.equals(TOKEN) && request.token().isEmpty()
              ? request.effectiveToken()
              : request.header(name);
      if (!value.isEmpty()) {
        found.add(name);
        found.add(value);
      }
    }
    return found;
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
