package org.consulkv.http.forward;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import org.consulkv.http.listener.Response;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.state.codec.ProtobufFields;

/// The response to a forwarded request, encoded as protobuf. Unknown fields are ignored.
///
/// @param lines header lines, each with its line end
/// @param applied index of the last log entry that the answering server had applied
/// @param isLong whether the response is too long for a message: the request must be repeated as a
///   stream
public record ForwardedResponse(int status, Bytes lines, Bytes body, long applied, boolean isLong) {
  static final ForwardedResponse LONG =
      new ForwardedResponse(200, Bytes.EMPTY, Bytes.EMPTY, 0, true);

  private static final int STATUS = 1;
  private static final int LINES = 2;
  private static final int BODY = 3;
  private static final int APPLIED = 4;
  private static final int LONG_ONE = 5;

  ForwardedResponse(int status, Bytes lines, Bytes body, long applied) {
    this(status, lines, body, applied, false);
  }

  /// Takes the response's content and releases it.
  static ForwardedResponse of(Response reply, long applied) {
    return of(reply, reply.takeBody(), applied);
  }

  static ForwardedResponse of(Response reply, byte[] body, long applied) {
    return new ForwardedResponse(
        reply.status(), Bytes.owning(reply.lines()), Bytes.owning(body), applied);
  }

  Bytes encoded() {
    return Bytes.owning(
        ProtobufFields.message(
            32 + lines.length() + body.length(),
            out -> {
              ProtobufFields.number(out, STATUS, status);
              ProtobufFields.bytes(out, LINES, lines);
              ProtobufFields.bytes(out, BODY, body);
              ProtobufFields.number(out, APPLIED, applied);
              ProtobufFields.flag(out, LONG_ONE, isLong);
            }));
  }

  /// @throws RpcException if the message is malformed
  static ForwardedResponse decode(Bytes encoded) {
    try {
      return read(CodedInputStream.newInstance(encoded.shared()));
    } catch (IOException e) {
      throw new RpcException(RpcException.Reason.LOST, "malformed response: " + e.getMessage());
    }
  }

  private static ForwardedResponse read(CodedInputStream in) throws IOException {
    int status = 0;
    Bytes lines = Bytes.EMPTY;
    Bytes body = Bytes.EMPTY;
    long applied = 0;
    boolean isLong = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case STATUS -> status = in.readUInt32();
        case LINES -> lines = ProtobufFields.readBytes(in);
        case BODY -> body = ProtobufFields.readBytes(in);
        case APPLIED -> applied = in.readUInt64();
        case LONG_ONE -> isLong = in.readBool();
        default -> in.skipField(tag);
      }
    }
    if (status < 200 || status > 599) {
      throw new IOException("status " + status);
    }
    return new ForwardedResponse(status, lines, body, applied, isLong);
  }

  Response reply() {
    Response reply = Response.of(status).headerLines(lines.shared());
    return body.isEmpty() ? reply : reply.body(body.shared());
  }
}
