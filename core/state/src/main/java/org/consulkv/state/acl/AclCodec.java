package org.consulkv.state.acl;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.consulkv.ports.Bytes;
import org.consulkv.state.RowCodec;
import org.consulkv.state.acl.AclTables.Bootstrapped;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigCodec;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Encodes the rows of access control.
final class AclCodec {
  static final AclId NIL = new AclId(new UUID(0, 0));

  // used by all messages except tokens
  private static final int CREATE_INDEX = 1;
  private static final int MODIFY_INDEX = 2;
  private static final int ID = 3;
  private static final int NAME = 4;
  private static final int DESCRIPTION = 5;

  private static final int RULES = 6;
  private static final int DATACENTER = 7;

  private static final int GRANTS = 6;

  private static final int TYPE = 6;
  private static final int DISPLAY_NAME = 7;
  private static final int MAX_TOKEN_TTL_NANOS = 8;
  private static final int TOKEN_LOCALITY = 9;
  private static final int CONFIG = 10;

  private static final int AUTH_METHOD_NAME = 6;
  private static final int SELECTOR = 7;
  private static final int BIND_TYPE = 8;
  private static final int BIND_NAME = 9;
  private static final int BIND_VARIABLE = 10;

  static final RowCodec<Token> TOKEN = new TokenCodec();

  static final RowCodec<Policy> POLICY =
      new RowCodec<>() {
        @Override
        public void write(Policy policy, CodedOutputStream out) throws IOException {
          head(out, policy, policy.id(), policy.name(), policy.description());
          ProtobufFields.text(out, RULES, policy.rules());
          ProtobufFields.texts(out, DATACENTER, policy.datacenters());
        }

        @Override
        public Policy read(CodedInputStream in) throws IOException {
          Head head = new Head();
          String rules = "";
          List<String> datacenters = new ArrayList<>();
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case RULES -> rules = in.readString();
              case DATACENTER -> datacenters.add(in.readString());
              default -> head.read(tag, in);
            }
          }
          return new Policy(
              head.id,
              head.name,
              head.description,
              rules,
              datacenters,
              head.createIndex,
              head.modifyIndex);
        }
      };

  static final RowCodec<Role> ROLE =
      new RowCodec<>() {
        @Override
        public void write(Role role, CodedOutputStream out) throws IOException {
          head(out, role, role.id(), role.name(), role.description());
          out.writeByteArray(GRANTS, GrantsCodec.encode(role.grants()));
        }

        @Override
        public Role read(CodedInputStream in) throws IOException {
          Head head = new Head();
          Grants grants = Grants.NONE;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case GRANTS -> grants = GrantsCodec.decode(in.readByteArray());
              default -> head.read(tag, in);
            }
          }
          return new Role(
              head.id, head.name, head.description, grants, head.createIndex, head.modifyIndex);
        }
      };

  static final RowCodec<AuthMethod> AUTH_METHOD =
      new RowCodec<>() {
        @Override
        public void write(AuthMethod method, CodedOutputStream out) throws IOException {
          head(out, method, NIL, method.name(), method.description());
          ProtobufFields.text(out, TYPE, method.type());
          ProtobufFields.text(out, DISPLAY_NAME, method.displayName());
          ProtobufFields.number(out, MAX_TOKEN_TTL_NANOS, method.maxTokenTtl().toNanos());
          ProtobufFields.text(out, TOKEN_LOCALITY, method.tokenLocality());
          out.writeByteArray(CONFIG, ConfigCodec.encode(method.config()));
        }

        @Override
        public AuthMethod read(CodedInputStream in) throws IOException {
          Head head = new Head();
          String type = "";
          String displayName = "";
          Duration maxTokenTtl = Duration.ZERO;
          String tokenLocality = "";
          Fields config = Fields.NONE;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case TYPE -> type = in.readString();
              case DISPLAY_NAME -> displayName = in.readString();
              case MAX_TOKEN_TTL_NANOS -> maxTokenTtl = Duration.ofNanos(in.readUInt64());
              case TOKEN_LOCALITY -> tokenLocality = in.readString();
              case CONFIG ->
                  config =
                      ConfigCodec.decode(in.readByteArray()) instanceof Fields read ? read : config;
              default -> head.read(tag, in);
            }
          }
          return new AuthMethod(
              head.name,
              type,
              displayName,
              head.description,
              maxTokenTtl,
              tokenLocality,
              config,
              head.createIndex,
              head.modifyIndex);
        }
      };

  static final RowCodec<BindingRule> BINDING_RULE =
      new RowCodec<>() {
        @Override
        public void write(BindingRule rule, CodedOutputStream out) throws IOException {
          head(out, rule, rule.id(), "", rule.description());
          ProtobufFields.text(out, AUTH_METHOD_NAME, rule.authMethod());
          ProtobufFields.text(out, SELECTOR, rule.selector());
          ProtobufFields.text(out, BIND_TYPE, rule.bindType());
          ProtobufFields.text(out, BIND_NAME, rule.bindName());
          ProtobufFields.text(out, BIND_VARIABLE, rule.bindVariable());
        }

        @Override
        public BindingRule read(CodedInputStream in) throws IOException {
          Head head = new Head();
          String authMethod = "";
          String selector = "";
          String bindType = "";
          String bindName = "";
          String bindVariable = "";
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case AUTH_METHOD_NAME -> authMethod = in.readString();
              case SELECTOR -> selector = in.readString();
              case BIND_TYPE -> bindType = in.readString();
              case BIND_NAME -> bindName = in.readString();
              case BIND_VARIABLE -> bindVariable = in.readString();
              default -> head.read(tag, in);
            }
          }
          return new BindingRule(
              head.id,
              head.description,
              authMethod,
              selector,
              bindType,
              bindName,
              bindVariable,
              head.createIndex,
              head.modifyIndex);
        }
      };

  static final RowCodec<Bootstrapped> BOOTSTRAPPED =
      new RowCodec<>() {
        @Override
        public void write(Bootstrapped row, CodedOutputStream out) throws IOException {
          ProtobufFields.number(out, MODIFY_INDEX, row.index());
        }

        @Override
        public Bootstrapped read(CodedInputStream in) throws IOException {
          Head head = new Head();
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            head.read(tag, in);
          }
          return new Bootstrapped(head.modifyIndex);
        }
      };

  private AclCodec() {}

  private static void head(
      CodedOutputStream out, AclEntry entry, AclId id, String name, String description)
      throws IOException {
    ProtobufFields.number(out, CREATE_INDEX, entry.createIndex());
    ProtobufFields.number(out, MODIFY_INDEX, entry.modifyIndex());
    ProtobufFields.bytes(out, ID, id.encoded());
    ProtobufFields.text(out, NAME, name);
    ProtobufFields.text(out, DESCRIPTION, description);
  }

  /// The fields that most messages have.
  private static final class Head {
    private AclId id = NIL;
    private String name = "";
    private String description = "";
    private long createIndex;
    private long modifyIndex;

    void read(int tag, CodedInputStream in) throws IOException {
      switch (ProtobufFields.field(tag)) {
        case CREATE_INDEX -> createIndex = in.readUInt64();
        case MODIFY_INDEX -> modifyIndex = in.readUInt64();
        case ID -> id = AclId.decode(ProtobufFields.readBytes(in));
        case NAME -> name = in.readString();
        case DESCRIPTION -> description = in.readString();
        default -> in.skipField(tag);
      }
    }
  }

  /// Writes the fields of an entry of any kind.
  static void write(AclEntry entry, CodedOutputStream out) throws IOException {
    switch (entry) {
      case Token token -> TOKEN.write(token, out);
      case Policy policy -> POLICY.write(policy, out);
      case Role role -> ROLE.write(role, out);
      case AuthMethod method -> AUTH_METHOD.write(method, out);
      case BindingRule rule -> BINDING_RULE.write(rule, out);
    }
  }

  /// See [AclEntry#hash].
  static Bytes hash(AclEntry entry) {
    AclEntry content =
        (entry instanceof Token token ? token.withSecret("") : entry).withIndexes(0, 0);
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      return Bytes.owning(sha.digest(ProtobufFields.message(1_024, out -> write(content, out))));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
