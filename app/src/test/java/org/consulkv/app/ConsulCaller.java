package org.consulkv.app;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.consulrpc.method.ConsulMethods;
import org.consulkv.consulrpc.wire.ErrorTexts;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.consulrpc.wire.Shape;
import org.consulkv.consulrpc.wire.Shapes;
import org.consulkv.consulrpc.wire.WireDecoder;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;

/// Calls the methods for Consul's client agents on a server, without a connection.
///
/// Threading: thread-safe.
final class ConsulCaller {
  private final RpcMethods methods;

  ConsulCaller(TestAgent server) {
    methods = new ConsulMethods(server.agent).forAgents();
  }

  /// Calls as an agent whose gossip tag has this release, such as `1.16.4`.
  ConsulCaller(TestAgent server, String release) {
    methods =
        new ConsulMethods(server.agent, _ -> ConsulRelease.parse(release).orElseThrow())
            .forAgents();
  }

  List<String> methods() {
    return methods.names();
  }

  CompletableFuture<Bytes> start(String method, Bytes request) {
    return methods.handler(method).orElseThrow().answer(request);
  }

  /// The reply as [MsgReader] decodes it, or the text of the error as a [String].
  @Nullable Object call(String method, Bytes request) {
    try {
      return WireDecoder.values(start(method, request).join(), 1).getFirst();
    } catch (CompletionException e) {
      return ErrorTexts.of(e);
    }
  }

  /// The reply with all its fields as texts, numbers and so on; an error is in the field `Error`.
  ///
  /// @param request JSON with single quotes, and with bytes in Base64
  JsonNode call(String method, String request) {
    Object reply = call(method, encode(method, request));
    return reply instanceof String error
        ? JsonNodeFactory.instance.objectNode().put("Error", error)
        : WireDecoder.convert(Shape.Scalar.ANY, "", reply);
  }

  static Bytes encode(String method, String request) {
    return new JsonBody(Bytes.utf8(request.replace('\'', '"')))
        .encoded(Shapes.of(method + ".request"));
  }

  static JsonNode json(String text) {
    return new JsonBody(Bytes.utf8(text.replace('\'', '"'))).tree();
  }
}
