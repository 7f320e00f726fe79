package org.consulkv.http.forward;

import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.ports.rpc.RpcException;

/// The response to a forwarded request.
///
/// @param lines header lines, each with its line end
/// @param applied index of the last log entry that the answering server had applied
/// @param isLong whether the response is too long for a message: the request must be repeated as a
///   stream
public record ForwardedResponse(int status, Bytes lines, Bytes body, long applied, boolean isLong) {
  static final ForwardedResponse LONG =
      new ForwardedResponse(200, Bytes.EMPTY, Bytes.EMPTY, 0, true);

  /// Takes the response's content and releases it.
  static ForwardedResponse of(Response reply, long applied) {
    return of(reply, reply.takeBody(), applied);
  }

  static ForwardedResponse of(Response reply, byte[] body, long applied) {
    return new ForwardedResponse(
        reply.status(), Bytes.owning(reply.lines()), Bytes.owning(body), applied, false);
  }

  Bytes encoded() {
    return ApiCalls.API.encodeResponse(this);
  }

  /// @throws RpcException if the message is malformed
  static ForwardedResponse decode(Bytes encoded) {
    ForwardedResponse response = ApiCalls.API.decodeResponse(encoded);
    if (response.status < 200 || response.status > 599) {
      throw new RpcException(
          RpcException.Reason.LOST, "malformed response: status " + response.status);
    }
    return response;
  }

  Response reply() {
    Response reply = Response.of(status).headerLines(lines.shared());
    return body.isEmpty() ? reply : reply.body(body.shared());
  }
}
