package org.consulkv.state.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.consulkv.ports.Bytes;
import org.consulkv.state.acl.AclCommand.Bootstrap;
import org.consulkv.state.acl.AclCommand.Create;
import org.consulkv.state.acl.AclCommand.DeleteAuthMethod;
import org.consulkv.state.acl.AclCommand.DeleteBindingRule;
import org.consulkv.state.acl.AclCommand.DeletePolicy;
import org.consulkv.state.acl.AclCommand.DeleteRole;
import org.consulkv.state.acl.AclCommand.DeleteToken;
import org.consulkv.state.acl.AclCommand.RemoveExpired;
import org.consulkv.state.acl.AclCommand.Update;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.ProtobufFields;

/// Encodes commands of access control. The number of an entry's field determines its type.
public final class AclCommandCodec {
  private static final int TOKEN = 1;
  private static final int POLICY = 2;
  private static final int ROLE = 3;
  private static final int AUTH_METHOD = 4;
  private static final int BINDING_RULE = 5;
  private static final int RESET_INDEX = 6;
  private static final int DELETED_TOKEN = 7;
  private static final int DELETED_ROLE = 8;
  private static final int DELETED_POLICY = 9;

  private static final int KEY = 1;

  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              100,
              Bootstrap.class,
              _ -> 512,
              (bootstrap, out) -> {
                write(bootstrap.token(), out);
                ProtobufFields.number(out, RESET_INDEX, bootstrap.resetIndex());
              },
              AclCommandCodec::readBootstrap),
          new CommandKind<>(
              101,
              Create.class,
              _ -> 1_024,
              (create, out) -> write(create.entry(), out),
              in -> new Create(read(in))),
          new CommandKind<>(
              102,
              Update.class,
              _ -> 1_024,
              (update, out) -> write(update.entry(), out),
              in -> new Update(read(in))),
          byId(103, DeleteToken.class, DeleteToken::accessor, DeleteToken::new),
          byId(104, DeletePolicy.class, DeletePolicy::id, DeletePolicy::new),
          byId(105, DeleteRole.class, DeleteRole::id, DeleteRole::new),
          byId(106, DeleteBindingRule.class, DeleteBindingRule::id, DeleteBindingRule::new),
          new CommandKind<>(
              107,
              DeleteAuthMethod.class,
              delete -> 16 + 3 * delete.name().length(),
              (delete, out) -> ProtobufFields.text(out, KEY, delete.name()),
              in -> new DeleteAuthMethod(new String(key(in), UTF_8))),
          new CommandKind<>(
              108,
              RemoveExpired.class,
              _ -> 32,
              (remove, out) -> out.writeByteArray(KEY, TokenCodec.encode(remove.now())),
              in -> new RemoveExpired(TokenCodec.decode(key(in)))),
          new CommandKind<>(
              109,
              AclCommand.Replicate.class,
              changes -> 1_024 * (1 + changes.entries().size()),
              AclCommandCodec::writeReplicate,
              AclCommandCodec::readReplicate),
          new CommandKind<>(
              110,
              AclCommand.DeleteLocalAuthMethod.class,
              delete -> 16 + 3 * delete.name().length(),
              (delete, out) -> ProtobufFields.text(out, KEY, delete.name()),
              in -> new AclCommand.DeleteLocalAuthMethod(new String(key(in), UTF_8))));

  private AclCommandCodec() {}

  private static <C extends AclCommand> CommandKind<C> byId(
      int number, Class<C> type, Function<C, AclId> id, Function<AclId, C> create) {
    return new CommandKind<>(
        number,
        type,
        _ -> 32,
        (command, out) -> ProtobufFields.bytes(out, KEY, id.apply(command).encoded()),
        in -> create.apply(AclId.decode(Bytes.owning(key(in)))));
  }

  /// The only field of a command.
  private static byte[] key(CodedInputStream in) throws IOException {
    byte[] key = {};
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (ProtobufFields.field(tag) == KEY) {
        key = in.readByteArray();
      } else {
        in.skipField(tag);
      }
    }
    return key;
  }

  private static void write(AclEntry entry, CodedOutputStream out) throws IOException {
    int field =
        switch (entry) {
          case Token _ -> TOKEN;
          case Policy _ -> POLICY;
          case Role _ -> ROLE;
          case AuthMethod _ -> AUTH_METHOD;
          case BindingRule _ -> BINDING_RULE;
        };
    out.writeByteArray(field, ProtobufFields.message(1_024, inner -> AclCodec.write(entry, inner)));
  }

  private static AclEntry read(CodedInputStream in) throws IOException {
    AclEntry entry = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (ProtobufFields.field(tag) <= BINDING_RULE) {
        entry = entry(ProtobufFields.field(tag), CodedInputStream.newInstance(in.readByteArray()));
      } else {
        in.skipField(tag);
      }
    }
    if (entry == null) {
      throw new IOException("an entry of access control is missing");
    }
    return entry;
  }

  private static AclEntry entry(int field, CodedInputStream in) throws IOException {
    return switch (field) {
      case TOKEN -> AclCodec.TOKEN.read(in);
      case POLICY -> AclCodec.POLICY.read(in);
      case ROLE -> AclCodec.ROLE.read(in);
      case AUTH_METHOD -> AclCodec.AUTH_METHOD.read(in);
      default -> AclCodec.BINDING_RULE.read(in);
    };
  }

  private static Bootstrap readBootstrap(CodedInputStream in) throws IOException {
    Token token = Token.of(AclCodec.NIL, "", "", Grants.NONE, Instant.EPOCH);
    long resetIndex = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case TOKEN -> token = AclCodec.TOKEN.read(CodedInputStream.newInstance(in.readByteArray()));
        case RESET_INDEX -> resetIndex = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    return new Bootstrap(token, resetIndex);
  }

  private static void writeReplicate(AclCommand.Replicate changes, CodedOutputStream out)
      throws IOException {
    for (AclEntry entry : changes.entries()) {
      write(entry, out);
    }
    writeIds(out, DELETED_TOKEN, changes.deletedTokens());
    writeIds(out, DELETED_ROLE, changes.deletedRoles());
    writeIds(out, DELETED_POLICY, changes.deletedPolicies());
  }

  private static void writeIds(CodedOutputStream out, int field, List<AclId> ids)
      throws IOException {
    for (AclId id : ids) {
      ProtobufFields.bytes(out, field, id.encoded());
    }
  }

  private static AclCommand.Replicate readReplicate(CodedInputStream in) throws IOException {
    List<AclEntry> entries = new ArrayList<>();
    List<AclId> tokens = new ArrayList<>();
    List<AclId> roles = new ArrayList<>();
    List<AclId> policies = new ArrayList<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = ProtobufFields.field(tag);
      switch (field) {
        case TOKEN, POLICY, ROLE, AUTH_METHOD, BINDING_RULE ->
            entries.add(entry(field, CodedInputStream.newInstance(in.readByteArray())));
        case DELETED_TOKEN -> tokens.add(AclId.decode(ProtobufFields.readBytes(in)));
        case DELETED_ROLE -> roles.add(AclId.decode(ProtobufFields.readBytes(in)));
        case DELETED_POLICY -> policies.add(AclId.decode(ProtobufFields.readBytes(in)));
        default -> in.skipField(tag);
      }
    }
    return new AclCommand.Replicate(entries, tokens, roles, policies);
  }
}
