package org.consulkv.http.forward;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.log.TermPosition;

/// The response to a forwarded request.
///
/// @param lines header lines, each with its line end
/// @param applied unused; a released field stays in its schema
/// @param isLong whether the response is too long for a message: the request must be repeated as a
///   stream
/// @param header a state that includes the response; empty if the attempt was refused
/// @param position for the next attempt; empty unless the attempt was refused
/// @param isRefused whether the attempt had no effect, and there is no response
public record ForwardedResponse(
    int status,
    Bytes lines,
    Bytes body,
    long applied,
    boolean isLong,
    Optional<ReplyHeader> header,
    Optional<TermPosition> position,
    boolean isRefused) {
  private static final String OVERLOADED = "X-Consul-Error-Kind: " + ErrorKind.OVERLOADED.text();

  static ForwardedResponse refused(TermPosition next) {
    return new ForwardedResponse(
        200, Bytes.EMPTY, Bytes.EMPTY, 0, false, Optional.empty(), Optional.of(next), true);
  }

  static ForwardedResponse tooLongForMessage(ReplyHeader header) {
    return new ForwardedResponse(
        200, Bytes.EMPTY, Bytes.EMPTY, 0, true, Optional.of(header), Optional.empty(), false);
  }

  static ForwardedResponse of(Response reply, byte[] body, ReplyHeader header) {
    return new ForwardedResponse(
        reply.status(),
        Bytes.owning(reply.lines()),
        Bytes.owning(body),
        0,
        false,
        Optional.of(header),
        Optional.empty(),
        false);
  }

  /// Whether it reports an [OverloadException]. Other errors of that kind name no time to retry.
  boolean isOverload() {
    if (status != 429 && status != 503) {
      return false;
    }
    String text = new String(lines.shared(), StandardCharsets.ISO_8859_1);
    return text.contains(OVERLOADED) && text.contains("Retry-After:");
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
