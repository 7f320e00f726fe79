package org.consulkv.state.acl;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Queries of access control. All report the index of their table.
public final class AclQueries {
  private AclQueries() {}

  public static Indexed<Optional<Token>> token(StateView view, WatchSet watches, AclId accessor) {
    return of(view, AclTables.TOKENS, view.first(AclTables.ACCESSOR, accessor, watches));
  }

  public static Indexed<Optional<Token>> tokenBySecret(
      StateView view, WatchSet watches, String secret) {
    return of(view, AclTables.TOKENS, view.first(AclTables.SECRET, secret, watches));
  }

  public static Optional<TokenLimit> limit(StateView view, AclId accessor) {
    return view.first(AclTables.LIMITED, accessor, WatchSet.NONE);
  }

  /// In the order of the accessors.
  public static Indexed<List<TokenLimit>> limits(StateView view, WatchSet watches) {
    return of(view, AclTables.TOKEN_LIMITS, view.everything(AclTables.LIMITED, watches).toList());
  }

  /// Which tokens to list.
  ///
  /// @param policy only tokens that are linked to it, if present
  /// @param role only tokens that are linked to it, if present
  /// @param authMethod only tokens that it created; empty for all
  public record TokenFilter(Optional<AclId> policy, Optional<AclId> role, String authMethod) {
    public static final TokenFilter ALL = new TokenFilter(Optional.empty(), Optional.empty(), "");

    boolean matches(Token token) {
      return policy.map(id -> token.grants().policies().contains(id)).orElse(true)
          && role.map(id -> token.roles().contains(id)).orElse(true)
          && (authMethod.isEmpty() || FoldedName.same(token.authMethod(), authMethod));
    }
  }

  /// In the order of the secrets, as Consul lists them.
  public static Indexed<List<Token>> tokens(StateView view, WatchSet watches, TokenFilter filter) {
    List<Token> tokens = view.everything(AclTables.SECRET, watches).toList();
    tokens.removeIf(token -> !filter.matches(token));
    return of(view, AclTables.TOKENS, tokens);
  }

  public static Indexed<Optional<Policy>> policy(StateView view, WatchSet watches, AclId id) {
    return of(view, AclTables.POLICIES, view.first(AclTables.POLICY_ID, id, watches));
  }

  public static Indexed<Optional<Policy>> policy(StateView view, WatchSet watches, String name) {
    return of(view, AclTables.POLICIES, view.first(AclTables.POLICY_NAME, name, watches));
  }

  /// In the order of the names.
  public static Indexed<List<Policy>> policies(StateView view, WatchSet watches) {
    return of(view, AclTables.POLICIES, view.everything(AclTables.POLICY_NAME, watches).toList());
  }

  /// Returns the policies with these ids, without those that were deleted.
  public static List<Policy> linkedPolicies(StateView view, WatchSet watches, List<AclId> ids) {
    return ids.stream()
        .flatMap(id -> view.first(AclTables.POLICY_ID, id, watches).stream())
        .toList();
  }

  public static Indexed<Optional<Role>> role(StateView view, WatchSet watches, AclId id) {
    return of(view, AclTables.ROLES, view.first(AclTables.ROLE_ID, id, watches));
  }

  public static Indexed<Optional<Role>> role(StateView view, WatchSet watches, String name) {
    return of(view, AclTables.ROLES, view.first(AclTables.ROLE_NAME, name, watches));
  }

  /// In the order of the names.
  ///
  /// @param policy only roles that are linked to it, if present
  public static Indexed<List<Role>> roles(
      StateView view, WatchSet watches, Optional<AclId> policy) {
    List<Role> roles = view.everything(AclTables.ROLE_NAME, watches).toList();
    policy.ifPresent(id -> roles.removeIf(role -> !role.grants().policies().contains(id)));
    return of(view, AclTables.ROLES, roles);
  }

  /// Returns the roles with these ids, without those that were deleted.
  public static List<Role> linkedRoles(StateView view, WatchSet watches, List<AclId> ids) {
    return ids.stream().flatMap(id -> view.first(AclTables.ROLE_ID, id, watches).stream()).toList();
  }

  public static Indexed<Optional<AuthMethod>> authMethod(
      StateView view, WatchSet watches, String name) {
    return of(view, AclTables.AUTH_METHODS, view.first(AclTables.METHOD_NAME, name, watches));
  }

  /// In the order of the names.
  public static Indexed<List<AuthMethod>> authMethods(StateView view, WatchSet watches) {
    return of(
        view, AclTables.AUTH_METHODS, view.everything(AclTables.METHOD_NAME, watches).toList());
  }

  public static Indexed<Optional<BindingRule>> bindingRule(
      StateView view, WatchSet watches, AclId id) {
    return of(view, AclTables.BINDING_RULES, view.first(AclTables.RULE_ID, id, watches));
  }

  /// In the order of the ids.
  ///
  /// @param authMethod only the rules of this method; empty for all
  public static Indexed<List<BindingRule>> bindingRules(
      StateView view, WatchSet watches, String authMethod) {
    TreeScan<BindingRule> rules =
        authMethod.isEmpty()
            ? view.everything(AclTables.RULE_ID, watches)
            : view.all(AclTables.RULE_METHOD, authMethod, watches);
    return of(view, AclTables.BINDING_RULES, rules.toList());
  }

  /// The index that an operator has to give to bootstrap again; empty before the first time.
  public static OptionalLong resetIndex(StateView view) {
    return AclTables.bootstrapped(view).stream()
        .mapToLong(AclTables.Bootstrapped::index)
        .findFirst();
  }

  /// The index of the last change of a token, policy or role.
  public static long lastChange(StateView view, WatchSet watches) {
    var _ = view.everything(AclTables.ACCESSOR, watches);
    var _ = view.everything(AclTables.POLICY_ID, watches);
    var _ = view.everything(AclTables.ROLE_ID, watches);
    return Math.max(
        view.lastIndex(AclTables.TOKENS),
        Math.max(view.lastIndex(AclTables.POLICIES), view.lastIndex(AclTables.ROLES)));
  }

  /// An index since which neither the token nor its roles and policies have changed what they
  /// grant. The deletion of a role or policy leaves no row, so the last change of its table stands
  /// for it.
  public static long lastChange(StateView view, Token token) {
    long last = Math.max(token.lastGrantChange(), lastChange(view, token.grants()));
    for (AclId id : token.roles()) {
      long changed =
          view.first(AclTables.ROLE_ID, id, WatchSet.NONE)
              .map(role -> Math.max(role.lastGrantChange(), lastChange(view, role.grants())))
              .orElse(view.lastIndex(AclTables.ROLES));
      last = Math.max(last, changed);
    }
    return last;
  }

  private static long lastChange(StateView view, Grants grants) {
    long last = 0;
    for (AclId id : grants.policies()) {
      long changed =
          view.first(AclTables.POLICY_ID, id, WatchSet.NONE)
              .map(Policy::lastGrantChange)
              .orElse(view.lastIndex(AclTables.POLICIES));
      last = Math.max(last, changed);
    }
    return last;
  }

  /// When the next token expires; empty if none does.
  public static Optional<Instant> nextExpiration(StateView view) {
    Token next = view.everything(AclTables.EXPIRATION, WatchSet.NONE).next();
    return next == null ? Optional.empty() : next.expiration();
  }

  private static <R> Indexed<R> of(StateView view, Table<?> table, R value) {
    return view.indexed(view.lastIndex(table), value);
  }
}
