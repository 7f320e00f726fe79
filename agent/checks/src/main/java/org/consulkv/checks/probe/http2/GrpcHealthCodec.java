package org.consulkv.checks.probe.http2;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// Encodes the messages of gRPC's health service: a request with the service's name and a response
/// with its status. Both are field 1, after gRPC's prefix of five bytes.
final class GrpcHealthCodec {
  static final int SERVING = 1;

  /// A valid response has fewer than ten bytes.
  static final int MAX_RESPONSE_BYTES = 4096;

  private static final List<String> SERVING_NAMES =
      List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");
  private static final List<String> CODE_NAMES =
      List.of(
          "OK",
          "Canceled",
          "Unknown",
          "InvalidArgument",
          "DeadlineExceeded",
          "NotFound",
          "AlreadyExists",
          "PermissionDenied",
          "ResourceExhausted",
          "FailedPrecondition",
          "Aborted",
          "OutOfRange",
          "Unimplemented",
          "Internal",
          "Unavailable",
          "DataLoss",
          "Unauthenticated");
  private static final int PREFIX_BYTES = 5; // the compression flag and the length
  private static final int FIELD_1_VARINT = 0x08;

  private GrpcHealthCodec() {}

  static ByteBuf request(String service) {
    byte[] message =
        new byte[service.isEmpty() ? 0 : CodedOutputStream.computeStringSize(1, service)];
    try {
      if (!service.isEmpty()) {
        CodedOutputStream.newInstance(message).writeString(1, service);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("failed to encode a gRPC request in memory", e);
    }
    ByteBuf framed = Unpooled.buffer(PREFIX_BYTES + message.length);
    return framed.writeByte(0).writeInt(message.length).writeBytes(message);
  }

  /// The serving status of a response; 0 (unknown) if it has none or is malformed. Unknown fields
  /// are skipped.
  static int servingStatus(ByteBuf answer) {
    if (answer.readableBytes() < PREFIX_BYTES
        || answer.getInt(answer.readerIndex() + 1) != answer.readableBytes() - PREFIX_BYTES) {
      return 0;
    }
    var in = CodedInputStream.newInstance(ByteBufUtil.getBytes(answer.skipBytes(PREFIX_BYTES)));
    long status = 0;
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == FIELD_1_VARINT) {
          status = in.readInt64();
        } else if (!in.skipField(tag)) {
          return 0;
        }
      }
    } catch (IOException _) {
      return 0;
    }
    return status < 0 || status > Integer.MAX_VALUE ? 0 : (int) status;
  }

  static String servingName(int status) {
    return status < SERVING_NAMES.size() ? SERVING_NAMES.get(status) : Integer.toString(status);
  }

  /// The code in a `grpc-status` trailer.
  static int code(CharSequence text) {
    try {
      return Integer.parseInt(text.toString());
    } catch (NumberFormatException _) {
      return 2; // unknown
    }
  }

  static String codeName(int code) {
    return code >= 0 && code < CODE_NAMES.size() ? CODE_NAMES.get(code) : "Code(" + code + ")";
  }
}
