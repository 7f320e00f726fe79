package org.consulkv.interop.rpc.subscribe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http2.Http2Headers;
import java.util.HexFormat;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ErrorKind;

/// The end of a gRPC call.
///
/// @param lasting whether the agent cannot read the instances any more
record GrpcStatus(int code, String message, boolean lasting) {
  static final int UNKNOWN = 2;
  static final int INVALID_ARGUMENT = 3;
  static final int DEADLINE_EXCEEDED = 4;
  static final int RESOURCE_EXHAUSTED = 8;
  static final int UNIMPLEMENTED = 12;
  static final int UNAVAILABLE = 14;

  static final GrpcStatus OK = new GrpcStatus(0, "");

  /// Makes an agent discard the instances that it has, and subscribe again.
  static final GrpcStatus RESET =
      new GrpcStatus(10, "subscription closed by server, client must reset state and resubscribe");

  /// Keeps the trailers below the limits of clients.
  private static final int MAX_MESSAGE_BYTES = 1024;

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  GrpcStatus(int code, String message) {
    this(code, message, false);
  }

  static GrpcStatus of(Throwable failure) {
    RpcException error = ErrorTexts.toRpc(failure);
    ErrorKind kind = ErrorTexts.kind(error);
    return new GrpcStatus(
        kind == ErrorKind.NO_LEADER ? UNAVAILABLE : UNKNOWN,
        ErrorTexts.of(error),
        kind == ErrorKind.FORBIDDEN || kind == ErrorKind.TOO_LARGE);
  }

  /// Adds this status to the last headers of a response, and returns them.
  Http2Headers addTo(Http2Headers trailers) {
    byte[] text = message.getBytes(UTF_8);
    var encoded = new StringBuilder();
    for (int i = 0; i < Math.min(text.length, MAX_MESSAGE_BYTES); i++) {
      if (text[i] >= ' ' && text[i] <= '~' && text[i] != '%') {
        encoded.append((char) text[i]);
      } else {
        HEX.toHexDigits(encoded.append('%'), text[i]);
      }
    }
    return trailers.setInt("grpc-status", code).set("grpc-message", encoded.toString().strip());
  }
}
