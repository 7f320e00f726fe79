package org.consulkv.server.access;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.ports.Bytes;
import org.consulkv.state.codec.ProtobufFields;

/// An [Authorizer] on its way to an agent that has no tokens: protobuf's wire format.
public final class AuthorizerCodec {
  private static final int ALLOW_BY_DEFAULT = 1;
  private static final int RULE = 2;
  private static final int ACCESSOR = 3;

  private static final int RESOURCE = 1;
  private static final int NAME = 2;
  private static final int PREFIX = 3;
  private static final int ACCESS = 4;

  private AuthorizerCodec() {}

  public static Bytes encode(Authorizer authorizer) {
    return encode(ResolvedToken.of(authorizer));
  }

  /// Encodes the permissions and the accessor of a token.
  public static Bytes encode(ResolvedToken token) {
    Authorizer authorizer = token.authorizer();
    return Bytes.owning(
        ProtobufFields.message(
            16 + 64 * authorizer.rules().size(),
            out -> {
              out.writeBool(ALLOW_BY_DEFAULT, authorizer.allowsByDefault()); // never empty
              ProtobufFields.text(out, ACCESSOR, token.accessor());
              for (Rule rule : authorizer.rules()) {
                out.writeByteArray(RULE, encode(rule));
              }
            }));
  }

  private static byte[] encode(Rule rule) {
    return ProtobufFields.message(
        32 + 3 * rule.name().length(),
        out -> {
          ProtobufFields.text(out, RESOURCE, rule.resource().word());
          ProtobufFields.text(out, NAME, rule.name());
          ProtobufFields.flag(out, PREFIX, rule.prefix());
          ProtobufFields.text(out, ACCESS, rule.access().word());
        });
  }

  /// @throws IOException if it is malformed, or has a rule that this release does not know: it may
  ///   be one that denies
  public static Authorizer decode(Bytes encoded) throws IOException {
    return decodeToken(encoded).authorizer();
  }

  /// As [#decode], with the accessor.
  public static ResolvedToken decodeToken(Bytes encoded) throws IOException {
    String accessor = "";
    boolean allowByDefault = false;
    List<Rule> rules = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case ALLOW_BY_DEFAULT -> allowByDefault = in.readBool();
        case ACCESSOR -> accessor = in.readString();
        case RULE -> rules.add(rule(CodedInputStream.newInstance(in.readByteArray())));
        default -> in.skipField(tag);
      }
    }
    return ResolvedToken.of(Authorizer.of(rules, allowByDefault), accessor);
  }

  private static Rule rule(CodedInputStream in) throws IOException {
    String resource = "";
    String name = "";
    boolean prefix = false;
    String access = "";
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case RESOURCE -> resource = in.readString();
        case NAME -> name = in.readString();
        case PREFIX -> prefix = in.readBool();
        case ACCESS -> access = in.readString();
        default -> in.skipField(tag);
      }
    }
    Resource known = Resource.find(resource);
    Optional<Access> granted = Access.parse(access);
    if (known == null || granted.isEmpty()) {
      throw new IOException("unknown rule: " + resource + " " + access);
    }
    return new Rule(known, name, prefix, granted.get());
  }
}
