package org.consulkv.state.acl;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.WatchSet;

/// The tables of access control. Names are compared without case, secrets as they are.
public final class AclTables {
  private AclTables() {}

  /// Records that the first management token was created.
  ///
  /// @param index the index of that command, which an operator has to give to bootstrap again
  public record Bootstrapped(long index) {}

  static final Index<Token, AclId> ACCESSOR =
      Index.unique("accessor", Token::accessor, AclId::encoded);
  static final Index<Token, String> SECRET = Index.unique("secret", Token::secret, Bytes::utf8);
  static final Index<Token, String> CREATED_BY =
      Index.sparse("auth-method", Token::createdBy, Index::nameKey);
  static final Index<Token, Instant> EXPIRATION =
      Index.sparse("expiration", Token::expiration, AclTables::ordered);

  public static final Table<Token> TOKENS =
      Table.of(13, AclCodec.TOKEN, Token::modifyIndex, ACCESSOR, SECRET, CREATED_BY, EXPIRATION);

  static final Index<TokenLimit, AclId> LIMITED =
      Index.unique("accessor", TokenLimit::accessor, AclId::encoded);

  public static final Table<TokenLimit> TOKEN_LIMITS =
      Table.of(34, AclCodec.TOKEN_LIMIT, TokenLimit::modifyIndex, LIMITED);

  static final Index<Policy, AclId> POLICY_ID = Index.unique("id", Policy::id, AclId::encoded);
  static final Index<Policy, String> POLICY_NAME =
      Index.unique("name", Policy::name, Index::nameKey);

  public static final Table<Policy> POLICIES =
      Table.of(14, AclCodec.POLICY, Policy::modifyIndex, POLICY_ID, POLICY_NAME);

  static final Index<Role, AclId> ROLE_ID = Index.unique("id", Role::id, AclId::encoded);
  static final Index<Role, String> ROLE_NAME = Index.unique("name", Role::name, Index::nameKey);

  public static final Table<Role> ROLES =
      Table.of(15, AclCodec.ROLE, Role::modifyIndex, ROLE_ID, ROLE_NAME);

  static final Index<AuthMethod, String> METHOD_NAME =
      Index.unique("name", AuthMethod::name, Index::nameKey);

  public static final Table<AuthMethod> AUTH_METHODS =
      Table.of(16, AclCodec.AUTH_METHOD, AuthMethod::modifyIndex, METHOD_NAME);

  static final Index<BindingRule, AclId> RULE_ID =
      Index.unique("id", BindingRule::id, AclId::encoded);
  static final Index<BindingRule, String> RULE_METHOD =
      Index.shared("auth-method", BindingRule::authMethod, Index::nameKey);

  public static final Table<BindingRule> BINDING_RULES =
      Table.of(17, AclCodec.BINDING_RULE, BindingRule::modifyIndex, RULE_ID, RULE_METHOD);

  static final Index<Bootstrapped, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, key -> key);

  public static final Table<Bootstrapped> BOOTSTRAP =
      Table.of(18, AclCodec.BOOTSTRAPPED, Bootstrapped::index, SINGLETON);

  static Optional<Bootstrapped> bootstrapped(StateView view) {
    return view.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE);
  }

  /// Encodes a time after 1970 so that the order of the bytes is that of the times.
  private static Bytes ordered(Instant time) {
    return Bytes.owning(
        ByteBuffer.allocate(12).putLong(time.getEpochSecond()).putInt(time.getNano()).array());
  }
}
