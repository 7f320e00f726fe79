package org.consulkv.state.acl;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.state.RowCodec;
import org.consulkv.state.codec.ProtobufFields;
import org.jspecify.annotations.Nullable;

/// Encodes tokens.
final class TokenCodec implements RowCodec<Token> {
  private static final int ACCESSOR = 1;
  private static final int SECRET = 2;
  private static final int DESCRIPTION = 3;
  private static final int ROLE = 4;
  private static final int GRANTS = 5;
  private static final int LOCAL = 6;
  private static final int AUTH_METHOD = 7;
  private static final int LEGACY_RULES = 8;
  private static final int CREATE_TIME = 9;
  private static final int EXPIRATION_TIME = 10;
  private static final int CREATE_INDEX = 11;
  private static final int MODIFY_INDEX = 12;

  private static final int SECONDS = 1;
  private static final int NANOS = 2;

  @Override
  public void write(Token token, CodedOutputStream out) throws IOException {
    ProtobufFields.bytes(out, ACCESSOR, token.accessor().encoded());
    ProtobufFields.text(out, SECRET, token.secret());
    ProtobufFields.text(out, DESCRIPTION, token.description());
    for (AclId role : token.roles()) {
      ProtobufFields.bytes(out, ROLE, role.encoded());
    }
    out.writeByteArray(GRANTS, GrantsCodec.encode(token.grants()));
    ProtobufFields.flag(out, LOCAL, token.local());
    ProtobufFields.text(out, AUTH_METHOD, token.authMethod());
    ProtobufFields.text(out, LEGACY_RULES, token.legacyRules());
    out.writeByteArray(CREATE_TIME, encode(token.createTime()));
    Instant expiration = token.expirationTime();
    if (expiration != null) {
      out.writeByteArray(EXPIRATION_TIME, encode(expiration));
    }
    ProtobufFields.number(out, CREATE_INDEX, token.createIndex());
    ProtobufFields.number(out, MODIFY_INDEX, token.modifyIndex());
  }

  @Override
  public Token read(CodedInputStream in) throws IOException {
    AclId accessor = AclCodec.NIL;
    String secret = "";
    String description = "";
    List<AclId> roles = new ArrayList<>();
    Grants grants = Grants.NONE;
    boolean local = false;
    String authMethod = "";
    String legacyRules = "";
    Instant createTime = Instant.EPOCH;
    @Nullable Instant expirationTime = null;
    long createIndex = 0;
    long modifyIndex = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case ACCESSOR -> accessor = AclId.decode(ProtobufFields.readBytes(in));
        case SECRET -> secret = in.readString();
        case DESCRIPTION -> description = in.readString();
        case ROLE -> roles.add(AclId.decode(ProtobufFields.readBytes(in)));
        case GRANTS -> grants = GrantsCodec.decode(in.readByteArray());
        case LOCAL -> local = in.readBool();
        case AUTH_METHOD -> authMethod = in.readString();
        case LEGACY_RULES -> legacyRules = in.readString();
        case CREATE_TIME -> createTime = decode(in.readByteArray());
        case EXPIRATION_TIME -> expirationTime = decode(in.readByteArray());
        case CREATE_INDEX -> createIndex = in.readUInt64();
        case MODIFY_INDEX -> modifyIndex = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    return new Token(
        accessor,
        secret,
        description,
        roles,
        grants,
        local,
        authMethod,
        legacyRules,
        createTime,
        expirationTime,
        createIndex,
        modifyIndex);
  }

  /// A time like `google.protobuf.Timestamp`.
  static byte[] encode(Instant time) {
    return ProtobufFields.message(
        32,
        out -> {
          ProtobufFields.number(out, SECONDS, time.getEpochSecond());
          ProtobufFields.number(out, NANOS, time.getNano());
        });
  }

  /// The reverse of [#encode].
  static Instant decode(byte[] encoded) throws IOException {
    long seconds = 0;
    long nanos = 0;
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case SECONDS -> seconds = in.readInt64();
        case NANOS -> nanos = in.readInt64();
        default -> in.skipField(tag);
      }
    }
    return Instant.ofEpochSecond(seconds, nanos);
  }
}
