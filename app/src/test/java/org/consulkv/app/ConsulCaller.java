package org.consulkv.app;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.interop.rpc.method.ConsulMethods;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// Calls the methods for Consul's client agents on a server. Only [ImitatedPool] uses a connection.
///
/// Threading: thread-safe.
final class ConsulCaller {
  private final BiFunction<String, Bytes, CompletableFuture<Bytes>> transport;
  private final List<String> methods;

  /// The error in the header of a reply.
  static final class ErrorReply extends Exception {
    private static final long serialVersionUID = 1;

    ErrorReply(String text) {
      super(text);
    }
  }

  ConsulCaller(TestAgent server) {
    this(new ConsulMethods(server.agent, server.takeover()).forAgents());
  }

  /// Calls as an agent whose gossip tag has this release, such as `1.16.4`.
  ConsulCaller(TestAgent server, String release) {
    this(
        new ConsulMethods(
                server.agent, server.takeover(), _ -> ConsulRelease.parse(release).orElseThrow())
            .forAgents());
  }

  private ConsulCaller(RpcMethods table) {
    transport = (method, request) -> table.handler(method).orElseThrow().answer(request);
    methods = table.names();
  }

  /// @param transport sends a request to a method; it fails with an [ErrorReply]
  ConsulCaller(BiFunction<String, Bytes, CompletableFuture<Bytes>> transport) {
    this.transport = transport;
    methods = List.of();
  }

  List<String> methods() {
    return methods;
  }

  CompletableFuture<Bytes> start(String method, Bytes request) {
    return transport.apply(method, request);
  }

  /// The reply as [MsgReader] decodes it, or the text of the error as a [String].
  @Nullable Object call(String method, Bytes request) {
    try {
      return WireDecoder.values(start(method, request).join(), 1).getFirst();
    } catch (CompletionException e) {
      return e.getCause() instanceof ErrorReply reply ? reply.getMessage() : ErrorTexts.of(e);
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
