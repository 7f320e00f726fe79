package org.consulkv.state.acl;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.state.Index;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.acl.AclCommand.Bootstrap;
import org.consulkv.state.acl.AclCommand.Create;
import org.consulkv.state.acl.AclCommand.DeleteAuthMethod;
import org.consulkv.state.acl.AclCommand.DeleteBindingRule;
import org.consulkv.state.acl.AclCommand.DeletePolicy;
import org.consulkv.state.acl.AclCommand.DeleteRole;
import org.consulkv.state.acl.AclCommand.DeleteToken;
import org.consulkv.state.acl.AclCommand.RemoveExpired;
import org.consulkv.state.acl.AclCommand.Update;
import org.consulkv.state.acl.AclOutcome.Deleted;
import org.consulkv.state.acl.AclOutcome.Stored;
import org.consulkv.state.acl.AclTables.Bootstrapped;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Applies commands of access control: the only code that changes its tables.
///
/// Deleting a policy or role does not change the rows that link to it: readers skip the link. Ids
/// are random and never reused, so the link cannot refer to another policy or role later.
public final class AclApply {
  private AclApply() {}

  public static Outcome apply(Transaction txn, AclCommand command) {
    return switch (command) {
      case Bootstrap bootstrap -> bootstrap(txn, bootstrap);
      case Create create -> create(txn, create.entry());
      case Update update -> update(txn, update.entry());
      case DeleteToken token -> deleteToken(txn, token.accessor());
      case AclCommand.LimitToken limit -> limit(txn, limit);
      case DeletePolicy policy -> delete(txn, AclTables.POLICIES, AclTables.POLICY_ID, policy.id());
      case DeleteRole role -> delete(txn, AclTables.ROLES, AclTables.ROLE_ID, role.id());
      case DeleteAuthMethod method -> deleteMethod(txn, method.name(), _ -> true);
      case AclCommand.DeleteLocalAuthMethod method ->
          deleteMethod(txn, method.name(), Token::local);
      case AclCommand.Replicate changes -> replicate(txn, changes);
      case DeleteBindingRule rule ->
          delete(txn, AclTables.BINDING_RULES, AclTables.RULE_ID, rule.id());
      case RemoveExpired expired -> {
        expired(txn, expired.now()).forEach(token -> deleteToken(txn, token.accessor()));
        yield new Deleted();
      }
    };
  }

  private static Outcome bootstrap(Transaction txn, Bootstrap command) {
    Optional<Bootstrapped> before = AclTables.bootstrapped(txn);
    if (before.isPresent() && before.get().index() != command.resetIndex()) {
      return new AclOutcome.AlreadyBootstrapped(before.get().index());
    }
    Outcome outcome = create(txn, command.token());
    if (outcome instanceof Stored) {
      txn.put(AclTables.BOOTSTRAP, new Bootstrapped(txn.index()));
    }
    return outcome;
  }

  private static Outcome create(Transaction txn, AclEntry given) {
    String conflict =
        switch (given) {
          case Token token -> conflict(txn, token);
          case Policy policy -> conflict(txn, policy);
          case Role role -> conflict(txn, role);
          case AuthMethod method ->
              txn.first(AclTables.METHOD_NAME, method.name()).isPresent()
                  ? "Invalid Auth Method: An Auth Method with Name \""
                      + method.name()
                      + "\" already exists"
                  : "";
          case BindingRule rule -> missingMethod(txn, rule.authMethod());
        };
    return conflict.isEmpty()
        ? store(txn, given.withIndexes(txn.index(), txn.index()))
        : new Outcome.Failed(conflict);
  }

  private static Outcome update(Transaction txn, AclEntry given) {
    Optional<? extends AclEntry> before = existing(txn, given);
    if (before.isEmpty()) {
      return new Outcome.Failed(
          switch (given) {
            case Token token -> "Cannot find token \"" + token.accessor() + '"';
            case Policy policy -> "cannot find policy " + policy.id();
            case Role role -> "cannot find role " + role.id();
            case AuthMethod method -> "cannot find auth method " + method.name();
            case BindingRule rule -> "cannot find binding rule " + rule.id();
          });
    }
    String conflict =
        switch (given) {
          case Policy policy -> conflict(txn, policy);
          case Role role -> conflict(txn, role);
          case BindingRule rule -> missingMethod(txn, rule.authMethod());
          case Token _, AuthMethod _ -> "";
        };
    return conflict.isEmpty() ? store(txn, successor(txn, given)) : new Outcome.Failed(conflict);
  }

  /// Gives an entry the indexes with which it replaces its stored version, if there is one.
  private static AclEntry successor(Transaction txn, AclEntry given) {
    AclEntry before = existing(txn, given).orElse(null);
    AclEntry next =
        given.withIndexes(before == null ? txn.index() : before.createIndex(), txn.index());
    if (before == null || txn.version() < StateVersion.ACCESS_INDEXES) {
      return next;
    }
    return switch (next) {
      case Token token -> token.following((Token) before);
      case Policy policy -> policy.following((Policy) before);
      case Role role -> role.following((Role) before);
      case AuthMethod _, BindingRule _ -> next;
    };
  }

  private static Outcome replicate(Transaction txn, AclCommand.Replicate changes) {
    changes.deletedTokens().forEach(id -> deleteToken(txn, id));
    changes.deletedRoles().forEach(id -> delete(txn, AclTables.ROLES, AclTables.ROLE_ID, id));
    changes
        .deletedPolicies()
        .forEach(id -> delete(txn, AclTables.POLICIES, AclTables.POLICY_ID, id));
    for (AclEntry entry : changes.entries()) {
      AclEntry next = successor(txn, entry);
      switch (entry) {
        case Token token -> {
          txn.first(AclTables.SECRET, token.secret())
              .filter(other -> !other.accessor().equals(token.accessor()))
              .ifPresent(other -> deleteToken(txn, other.accessor()));
          delete(txn, AclTables.TOKENS, AclTables.SECRET, token.secret());
        }
        case Policy policy -> delete(txn, AclTables.POLICIES, AclTables.POLICY_NAME, policy.name());
        case Role role -> delete(txn, AclTables.ROLES, AclTables.ROLE_NAME, role.name());
        case AuthMethod _, BindingRule _ -> {} // Their only unique key is the primary key.
      }
      store(txn, next);
    }
    return new AclOutcome.Replicated();
  }

  private static Optional<? extends AclEntry> existing(Transaction txn, AclEntry given) {
    return switch (given) {
      case Token token -> txn.first(AclTables.ACCESSOR, token.accessor());
      case Policy policy -> txn.first(AclTables.POLICY_ID, policy.id());
      case Role role -> txn.first(AclTables.ROLE_ID, role.id());
      case AuthMethod method -> txn.first(AclTables.METHOD_NAME, method.name());
      case BindingRule rule -> txn.first(AclTables.RULE_ID, rule.id());
    };
  }

  private static Outcome store(Transaction txn, AclEntry entry) {
    switch (entry) {
      case Token token -> {
        txn.put(AclTables.TOKENS, token);
        if (token.grants().policies().contains(Policy.GLOBAL_MANAGEMENT)
            && AclTables.bootstrapped(txn).isEmpty()) {
          txn.put(AclTables.BOOTSTRAP, new Bootstrapped(txn.index()));
        }
      }
      case Policy policy -> txn.put(AclTables.POLICIES, policy);
      case Role role -> txn.put(AclTables.ROLES, role);
      case AuthMethod method -> txn.put(AclTables.AUTH_METHODS, method);
      case BindingRule rule -> txn.put(AclTables.BINDING_RULES, rule);
    }
    return new Stored(entry);
  }

  private static String conflict(Transaction txn, Token token) {
    if (txn.first(AclTables.ACCESSOR, token.accessor()).isPresent()) {
      return "Invalid Token: AccessorID is already in use";
    }
    if (txn.first(AclTables.SECRET, token.secret()).isPresent()) {
      return "Invalid Token: SecretID is already in use";
    }
    return token.createdBy().map(method -> missingMethod(txn, method)).orElse("");
  }

  private static String conflict(Transaction txn, Policy policy) {
    Optional<Policy> other = txn.first(AclTables.POLICY_NAME, policy.name());
    return other.isPresent() && !other.get().id().equals(policy.id())
        ? "Invalid Policy: A Policy with Name \"" + policy.name() + "\" already exists"
        : "";
  }

  private static String conflict(Transaction txn, Role role) {
    Optional<Role> other = txn.first(AclTables.ROLE_NAME, role.name());
    return other.isPresent() && !other.get().id().equals(role.id())
        ? "Invalid Role: A Role with Name \"" + role.name() + "\" already exists"
        : "";
  }

  private static String missingMethod(Transaction txn, String name) {
    return txn.first(AclTables.METHOD_NAME, name).isEmpty()
        ? "cannot find auth method with name \"" + name + '"'
        : "";
  }

  private static Outcome limit(Transaction txn, AclCommand.LimitToken limit) {
    if (limit.rate() <= 0) {
      return delete(txn, AclTables.TOKEN_LIMITS, AclTables.LIMITED, limit.accessor());
    }
    if (txn.first(AclTables.ACCESSOR, limit.accessor()).isEmpty()) {
      return new Outcome.Failed(
          "Cannot find token \"" + limit.accessor() + "\" in this datacenter");
    }
    txn.put(AclTables.TOKEN_LIMITS, new TokenLimit(limit.accessor(), limit.rate(), txn.index()));
    return new AclOutcome.Limited();
  }

  private static Outcome deleteToken(Transaction txn, AclId accessor) {
    delete(txn, AclTables.TOKEN_LIMITS, AclTables.LIMITED, accessor);
    return delete(txn, AclTables.TOKENS, AclTables.ACCESSOR, accessor);
  }

  private static <T, K> Outcome delete(Transaction txn, Table<T> table, Index<T, K> index, K key) {
    txn.first(index, key).ifPresent(row -> txn.remove(table, row));
    return new Deleted();
  }

  private static List<Token> expired(Transaction txn, Instant now) {
    List<Token> expired = new ArrayList<>();
    TreeScan<Token> soonestFirst = txn.everything(AclTables.EXPIRATION, WatchSet.NONE);
    for (Token token = soonestFirst.next();
        token != null && token.isExpired(now);
        token = soonestFirst.next()) {
      expired.add(token);
    }
    return expired;
  }

  private static Outcome deleteMethod(Transaction txn, String name, Predicate<Token> owned) {
    List<Token> tokens = txn.all(AclTables.CREATED_BY, name, WatchSet.NONE).toList();
    tokens.stream().filter(owned).forEach(token -> deleteToken(txn, token.accessor()));
    List<BindingRule> rules = txn.all(AclTables.RULE_METHOD, name, WatchSet.NONE).toList();
    rules.forEach(rule -> txn.remove(AclTables.BINDING_RULES, rule));
    return delete(txn, AclTables.AUTH_METHODS, AclTables.METHOD_NAME, name);
  }
}
