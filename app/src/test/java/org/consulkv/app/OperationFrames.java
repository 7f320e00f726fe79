package org.consulkv.app;

import java.time.Duration;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.OperationsCodec;
import org.consulkv.routing.router.OperationsCodec.OperationReply;
import org.consulkv.state.codec.CallMethod;

/// Encodes and decodes the calls of remote operations, for tests that act as another agent.
final class OperationFrames {
  private OperationFrames() {}

  static <O> Bytes request(CallMethod<O, ?> method, O operation, String token) {
    return OperationsCodec.OPERATION_CALL.toBytes(
        new OperationsCodec.OperationCall(
            CallOptions.of(token),
            method.encodeRequest(operation),
            false,
            false,
            new OperationsCodec.Fence("", 0),
            0,
            Optional.empty(),
            Duration.ZERO));
  }

  /// Calls the handler of a server directly.
  static <O> OperationReply send(
      TestAgent server, CallMethod<O, ?> method, O operation, String token) {
    var handler = server.agent.rpc().handler(method.name()).orElseThrow();
    return OperationsCodec.OPERATION_REPLY.decodeRequest(
        handler.answer(request(method, operation, token)).join());
  }
}
