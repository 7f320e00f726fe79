package org.consulkv.node.sync;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.checks.CheckStatus;
import org.consulkv.node.local.AliasTarget;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.state.Indexed;
import org.consulkv.state.codec.ProtobufFields;

/// A blocking query for the checks of a node or service, and its answer, in protobuf's wire format.
///
/// @param index the last index that the caller has seen; 0 for an immediate answer
/// @param token the secret of the caller's ACL token; empty for none
record NodeChecksMessage(AliasTarget query, long index, String token) {
  private static final int NODE = 1;
  private static final int SERVICE = 2;
  private static final int INDEX = 3;
  private static final int TOKEN = 4;

  private static final int EXISTS = 1;
  private static final int CHECK = 2;

  Bytes encoded() {
    return Bytes.owning(
        ProtobufFields.message(
            64,
            out -> {
              ProtobufFields.text(out, NODE, query.node());
              ProtobufFields.text(out, SERVICE, query.serviceId());
              ProtobufFields.number(out, INDEX, index);
              ProtobufFields.text(out, TOKEN, token);
            }));
  }

  static NodeChecksMessage decode(Bytes encoded) {
    String node = "";
    String service = "";
    long index = 0;
    String token = "";
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (ProtobufFields.field(tag)) {
          case NODE -> node = in.readString();
          case SERVICE -> service = in.readString();
          case INDEX -> index = in.readUInt64();
          case TOKEN -> token = in.readString();
          default -> in.skipField(tag);
        }
      }
    } catch (IOException e) {
      throw new RpcException(Reason.REFUSED, "malformed query: " + e.getMessage());
    }
    return new NodeChecksMessage(new AliasTarget(node, service), index, token);
  }

  /// Also accepts the name of a node alone, which agents without a token and earlier releases send.
  /// A name never begins with the tag of a field.
  static NodeChecksMessage decodeView(Bytes encoded) {
    return !encoded.isEmpty() && encoded.at(0) == (NODE << 3 | 2)
        ? decode(encoded)
        : new NodeChecksMessage(new AliasTarget(encoded.toUtf8(), ""), 0, "");
  }

  static Bytes encodeAnswer(Indexed<Optional<List<Aliased>>> found) {
    List<Aliased> checks = found.value().orElse(List.of());
    return Bytes.owning(
        ProtobufFields.message(
            64 * (1 + checks.size()),
            out -> {
              ProtobufFields.number(out, INDEX, found.index());
              ProtobufFields.flag(out, EXISTS, found.value().isPresent());
              for (Aliased check : checks) {
                out.writeByteArray(CHECK, encode(check));
              }
            }));
  }

  private static byte[] encode(Aliased check) {
    return ProtobufFields.message(
        64 + check.output().length(),
        out -> {
          ProtobufFields.text(out, 1, check.id());
          ProtobufFields.text(out, 2, check.name());
          ProtobufFields.text(out, 3, check.status().text());
          ProtobufFields.text(out, 4, check.output());
        });
  }

  static Indexed<Optional<List<Aliased>>> decodeAnswer(Bytes encoded) {
    long index = 0;
    boolean exists = false;
    List<Aliased> checks = new ArrayList<>();
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (ProtobufFields.field(tag)) {
          case INDEX -> index = in.readUInt64();
          case EXISTS -> exists = in.readBool();
          case CHECK -> checks.add(readCheck(CodedInputStream.newInstance(in.readByteArray())));
          default -> in.skipField(tag);
        }
      }
    } catch (IOException e) {
      throw new RpcException(Reason.LOST, "malformed answer: " + e.getMessage());
    }
    return new Indexed<>(index, exists ? Optional.of(List.copyOf(checks)) : Optional.empty());
  }

  private static Aliased readCheck(CodedInputStream in) throws IOException {
    String id = "";
    String name = "";
    String status = "";
    String output = "";
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case 1 -> id = in.readString();
        case 2 -> name = in.readString();
        case 3 -> status = in.readString();
        case 4 -> output = in.readString();
        default -> in.skipField(tag);
      }
    }
    return new Aliased(id, name, CheckStatus.of(status).orElse(CheckStatus.CRITICAL), output);
  }

  /// Never the token: this may end up in a log.
  @Override
  public String toString() {
    return "NodeChecksMessage[" + query + "]";
  }
}
