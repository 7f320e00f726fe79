package org.consulkv.consulrpc.method;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.api.ApiClient;
import org.consulkv.consulrpc.route.RegisteredProxies;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.consulrpc.wire.Shape;
import org.consulkv.consulrpc.wire.Shapes;
import org.consulkv.consulrpc.wire.WireDecoder;
import org.consulkv.http.forward.ApiCalls;
import org.consulkv.http.forward.ForwardedResponse;
import org.consulkv.ports.rpc.RpcMethods;

/// The translations in front of an API with one fixed answer. JSON has single quotes here.
///
/// Threading: confined to the test's thread, on which short calls run.
final class FakeApi {
  /// The decoded query of each request that reached the API.
  final List<String> queries = new ArrayList<>();

  private final RpcMethods consul = new RpcMethods();

  FakeApi(String answer) {
    var response = new ForwardedResponse(200, Bytes.EMPTY, json(answer), 0, false, 1, null);
    var agent = new RpcMethods();
    agent.onStream(ApiCalls.API_STREAM.name(), (_, _) -> {});
    agent.on(
        ApiCalls.API.name(),
        request -> {
          String query = URI.create(ApiCalls.API.decodeRequest(request).target()).getQuery();
          queries.add(query == null ? "" : query);
          return CompletableFuture.completedFuture(ApiCalls.API.encodeResponse(response));
        });
    var methods = new Methods(consul, new ApiClient(agent, "dc1"), "dc1");
    CatalogMethods.addTo(methods, new RegisteredProxies(() -> 1 << 20));
    ConfigMethods.addTo(methods);
    MeshMethods.addTo(methods);
  }

  static Bytes json(String text) {
    return Bytes.utf8(text.replace('\'', '"'));
  }

  /// Sends exactly the given fields, also those that the method does not have.
  Bytes send(String method, String request) {
    return send(method, new JsonBody(json(request)).encoded(Shape.Scalar.ANY));
  }

  Bytes send(String method, Bytes request) {
    return consul.handler(method).orElseThrow().answer(request).join();
  }

  /// Returns the reply without its zero values.
  JsonNode call(String method, String request) {
    return WireDecoder.decode(Shapes.of(method + ".reply"), send(method, request));
  }
}
