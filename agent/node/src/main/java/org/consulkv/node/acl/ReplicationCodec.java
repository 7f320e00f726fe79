package org.consulkv.node.acl;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.AuthorizerCodec;
import org.consulkv.server.acl.PrimaryDatacenter.Changes;
import org.consulkv.server.acl.PrimaryDatacenter.ChangesRequest;
import org.consulkv.server.acl.PrimaryDatacenter.GlobalToken;
import org.consulkv.server.acl.PrimaryDatacenter.Indexes;
import org.consulkv.server.acl.PrimaryDatacenter.TokenRequest;
import org.consulkv.server.acl.ReplicaDigest;
import org.consulkv.state.Command;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Token;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.store.CommandCodec;

/// Encodes the messages of [PrimaryDatacenter] in protobuf's wire format. Decoding a malformed
/// message throws an [RpcException].
final class ReplicationCodec {
  // requests
  private static final int SECRET = 1;
  private static final int WITH_TOKENS = 2;
  private static final int BLOCKS = 3;
  private static final int POLICY_HASHES = 4;
  private static final int ROLE_HASHES = 5;
  private static final int TOKEN_HASHES = 6;
  private static final int DATACENTER = 7;
  private static final int ALLOW_BY_DEFAULT = 8;

  // responses
  private static final int COMMAND = 1;
  private static final int COMPLETE = 2;
  private static final int POLICY_INDEX = 3;
  private static final int ROLE_INDEX = 4;
  private static final int TOKEN_INDEX = 5;
  private static final int AUTHORIZER = 6;

  private static final int LAST_FIELD = 8;
  private static final int ID_BYTES = 16;
  private static final int HASH_BYTES = 32;

  private ReplicationCodec() {}

  static Bytes encode(ChangesRequest request) {
    return message(out -> {
      ProtobufFields.text(out, SECRET, request.secret());
      ProtobufFields.flag(out, WITH_TOKENS, request.withTokens());
      ProtobufFields.flag(out, BLOCKS, request.blocks());
      out.writeByteArray(POLICY_HASHES, pack(request.replica().policies()));
      out.writeByteArray(ROLE_HASHES, pack(request.replica().roles()));
      out.writeByteArray(TOKEN_HASHES, pack(request.replica().tokens()));
    });
  }

  static Bytes encode(Changes changes) {
    return message(out -> {
      ProtobufFields.bytes(out, COMMAND, CommandCodec.encode(changes.command()));
      ProtobufFields.flag(out, COMPLETE, changes.complete());
      ProtobufFields.number(out, POLICY_INDEX, changes.indexes().policies());
      ProtobufFields.number(out, ROLE_INDEX, changes.indexes().roles());
      ProtobufFields.number(out, TOKEN_INDEX, changes.indexes().tokens());
    });
  }

  static Bytes encode(TokenRequest request) {
    return message(out -> {
      ProtobufFields.text(out, SECRET, request.secret());
      ProtobufFields.text(out, DATACENTER, request.datacenter());
      ProtobufFields.flag(out, ALLOW_BY_DEFAULT, request.allowByDefault());
    });
  }

  static Bytes encode(Optional<GlobalToken> found) {
    return message(out -> {
      if (found.isPresent()) {
        ProtobufFields.bytes(
            out, COMMAND, CommandCodec.encode(new AclCommand.Create(found.get().token())));
        ProtobufFields.bytes(out, AUTHORIZER, AuthorizerCodec.encode(found.get().authorizer()));
      }
    });
  }

  static ChangesRequest changesRequest(Bytes encoded) {
    var fields = new Fields(encoded);
    return new ChangesRequest(
        fields.bytes[SECRET].toUtf8(),
        fields.flag(WITH_TOKENS),
        fields.flag(BLOCKS),
        new ReplicaDigest(
            unpack(fields.bytes[POLICY_HASHES]),
            unpack(fields.bytes[ROLE_HASHES]),
            unpack(fields.bytes[TOKEN_HASHES])));
  }

  static Changes changes(Bytes encoded) {
    var fields = new Fields(encoded);
    if (!(fields.command() instanceof AclCommand.Replicate command)) {
      throw malformed("unexpected command");
    }
    return new Changes(
        command,
        fields.flag(COMPLETE),
        new Indexes(
            fields.numbers[POLICY_INDEX], fields.numbers[ROLE_INDEX], fields.numbers[TOKEN_INDEX]));
  }

  static TokenRequest tokenRequest(Bytes encoded) {
    var fields = new Fields(encoded);
    return new TokenRequest(
        fields.bytes[SECRET].toUtf8(),
        fields.bytes[DATACENTER].toUtf8(),
        fields.flag(ALLOW_BY_DEFAULT));
  }

  static Optional<GlobalToken> token(Bytes encoded) {
    if (encoded.isEmpty()) {
      return Optional.empty();
    }
    var fields = new Fields(encoded);
    if (!(fields.command() instanceof AclCommand.Create(Token token))) {
      throw malformed("the token is missing");
    }
    try {
      return Optional.of(new GlobalToken(token, AuthorizerCodec.decode(fields.bytes[AUTHORIZER])));
    } catch (IOException _) {
      // A rule of a later release could be one that denies.
      return Optional.of(new GlobalToken(token, Authorizer.of(List.of(), false)));
    }
  }

  private static byte[] pack(Map<AclId, Bytes> hashes) {
    ByteBuffer packed = ByteBuffer.allocate(hashes.size() * (ID_BYTES + HASH_BYTES));
    hashes.forEach((id, hash) ->
        packed
            .putLong(id.value().getMostSignificantBits())
            .putLong(id.value().getLeastSignificantBits())
            .put(hash.shared()));
    return packed.array();
  }

  private static Map<AclId, Bytes> unpack(Bytes encoded) {
    if (encoded.length() % (ID_BYTES + HASH_BYTES) != 0) {
      throw malformed("truncated hash");
    }
    Map<AclId, Bytes> hashes = new HashMap<>();
    ByteBuffer packed = ByteBuffer.wrap(encoded.shared());
    while (packed.hasRemaining()) {
      AclId id = new AclId(new UUID(packed.getLong(), packed.getLong()));
      byte[] hash = new byte[HASH_BYTES];
      packed.get(hash);
      hashes.put(id, Bytes.owning(hash));
    }
    return hashes;
  }

  /// The token of a request, without decoding its digest.
  static String secret(Bytes request) {
    return new Fields(request).bytes[SECRET].toUtf8();
  }

  private static Bytes message(ProtobufFields.Body body) {
    return Bytes.owning(ProtobufFields.message(1_024, body));
  }

  private static RpcException malformed(String reason) {
    return new RpcException(
        RpcException.Reason.REFUSED, "malformed ACL replication message: " + reason);
  }

  /// The fields of a message by their numbers.
  private static final class Fields {
    private final Bytes[] bytes = new Bytes[LAST_FIELD + 1];
    private final long[] numbers = new long[LAST_FIELD + 1];

    Fields(Bytes encoded) {
      Arrays.fill(bytes, Bytes.EMPTY);
      try {
        CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
          int field = ProtobufFields.field(tag);
          int type = WireFormat.getTagWireType(tag);
          if (field <= LAST_FIELD && type == WireFormat.WIRETYPE_VARINT) {
            numbers[field] = in.readUInt64();
          } else if (field <= LAST_FIELD && type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            bytes[field] = ProtobufFields.readBytes(in);
          } else {
            in.skipField(tag);
          }
        }
      } catch (IOException e) {
        throw malformed(String.valueOf(e.getMessage()));
      }
    }

    boolean flag(int field) {
      return numbers[field] != 0;
    }

    Command command() {
      try {
        return CommandCodec.read(bytes[COMMAND]);
      } catch (IOException e) {
        throw malformed(String.valueOf(e.getMessage()));
      }
    }
  }
}
