package org.consulkv.state.codec;

import java.io.IOException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RpcException;

/// A method that agents call on each other. The build generates a constant for each `rpc` of a
/// schema.
public record CallMethod<Q, R>(String name, MessageCodec<Q> request, MessageCodec<R> response) {
  public Bytes encodeRequest(Q value) {
    return request.toBytes(value);
  }

  /// @throws RpcException with the reason `REFUSED` if it is malformed
  public Q decodeRequest(Bytes encoded) {
    return request.decodeRequest(encoded);
  }

  /// Charges the memory to the current [CallAllowance] while it encodes.
  ///
  /// @throws RpcException with the reason `REFUSED` if a long response has no room
  public Bytes encodeResponse(R value) {
    var out = new MessageWriter(CallAllowance.current()::reserveOutput);
    response.write(value, out);
    return Bytes.owning(out.toByteArray());
  }

  /// @throws RpcException with the reason `LOST` if it is malformed: the call may have been
  ///   executed
  public R decodeResponse(Bytes encoded) {
    try {
      return response.decode(encoded.shared());
    } catch (IOException e) {
      throw new RpcException(RpcException.Reason.LOST, "malformed response: " + e.getMessage(), e);
    }
  }
}
