package org.consulkv.node.sync;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.codec.ProtobufFields;

/// A request to change the catalog, in protobuf's wire format.
///
/// @param command encoded as in the log
/// @param onlyLeader whether the receiver must be the leader and must not forward the request
/// @param token the secret of the ACL token for the change; empty for none
record CatalogChangeMessage(Bytes command, boolean onlyLeader, String token) {
  private static final int COMMAND = 1;
  private static final int ONLY_LEADER = 2;
  private static final int TOKEN = 3;

  Bytes encoded() {
    return Bytes.owning(
        ProtobufFields.message(
            command.length() + token.length() + 16,
            out -> {
              ProtobufFields.bytes(out, COMMAND, command);
              ProtobufFields.flag(out, ONLY_LEADER, onlyLeader);
              ProtobufFields.text(out, TOKEN, token);
            }));
  }

  static CatalogChangeMessage decode(Bytes encoded) {
    Bytes command = Bytes.EMPTY;
    boolean onlyLeader = false;
    String token = "";
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (ProtobufFields.field(tag)) {
          case COMMAND -> command = ProtobufFields.readBytes(in);
          case ONLY_LEADER -> onlyLeader = in.readBool();
          case TOKEN -> token = in.readString();
          default -> in.skipField(tag);
        }
      }
    } catch (IOException e) {
      throw new RpcException(Reason.REFUSED, "malformed catalog change: " + e.getMessage());
    }
    return new CatalogChangeMessage(command, onlyLeader, token);
  }

  /// Checks the answer, which is empty if the change was made.
  ///
  /// @throws ApiException if the token does not permit the change; the answer is the message
  static void requireAllowed(Bytes answer) {
    if (!answer.isEmpty()) {
      throw new ApiException(ErrorKind.FORBIDDEN, answer.toUtf8());
    }
  }

  /// Never the token: this may end up in a log.
  @Override
  public String toString() {
    return "CatalogChangeMessage[onlyLeader=" + onlyLeader + "]";
  }
}
