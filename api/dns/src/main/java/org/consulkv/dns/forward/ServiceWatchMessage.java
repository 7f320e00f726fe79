package org.consulkv.dns.forward;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.state.Indexed;
import org.consulkv.state.codec.ProtobufFields;

/// Watches the answer to a question about a service for another agent, in protobuf's wire format.
/// Unknown fields are ignored.
///
/// @param question an encoded [ForwardedQuestion]
/// @param index the index of the answer that the agent has; 0 for none
record ServiceWatchMessage(Bytes question, long index) {
  private static final int QUESTION = 1;
  private static final int INDEX = 2;
  private static final int ANSWER = 1;

  Bytes encoded() {
    return encode(QUESTION, question, index);
  }

  static ServiceWatchMessage decode(Bytes encoded) {
    Indexed<Bytes> read = read(encoded, QUESTION, Reason.REFUSED);
    return new ServiceWatchMessage(read.value(), read.index());
  }

  /// @param answer has an encoded response
  static Bytes answer(Indexed<Bytes> answer) {
    return encode(ANSWER, answer.value(), answer.index());
  }

  static Indexed<Bytes> readAnswer(Bytes encoded) {
    return read(encoded, ANSWER, Reason.LOST);
  }

  private static Bytes encode(int field, Bytes content, long index) {
    return Bytes.owning(
        ProtobufFields.message(
            16 + content.length(),
            out -> {
              ProtobufFields.bytes(out, field, content);
              ProtobufFields.number(out, INDEX, index);
            }));
  }

  private static Indexed<Bytes> read(Bytes encoded, int field, Reason otherwise) {
    Bytes content = Bytes.EMPTY;
    long index = 0;
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (ProtobufFields.field(tag) == field) {
          content = ProtobufFields.readBytes(in);
        } else if (ProtobufFields.field(tag) == INDEX) {
          index = in.readUInt64();
        } else {
          in.skipField(tag);
        }
      }
    } catch (IOException e) {
      throw new RpcException(otherwise, "malformed message: " + e.getMessage(), e);
    }
    return new Indexed<>(index, content);
  }
}
