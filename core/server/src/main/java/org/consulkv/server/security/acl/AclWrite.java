package org.consulkv.server.security.acl;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclOutcome;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.jspecify.annotations.Nullable;

/// A write of a token, policy, role, auth method or binding rule. It checks everything that the
/// client sent against the leader's current state, and chooses ids, secrets and times, before it
/// proposes a command.
public interface AclWrite<R extends @Nullable Object> extends Action<R> {
  @Override
  default Permission permission(Context context) {
    return Permission.ACL_WRITE;
  }

  @Override
  default boolean needsCurrentState(Context context) {
    return true;
  }

  /// Stores an entry, and names it in the audit log.
  ///
  /// @return the entry as it is stored
  static <T extends AclEntry> CompletableFuture<T> store(Context context, T entry, boolean isNew) {
    requireOwned(context.aclSettings(), entry);
    return context
        .propose(isNew ? new AclCommand.Create(entry) : new AclCommand.Update(entry))
        .thenApply(outcome -> {
          @SuppressWarnings("unchecked") // the outcome has the entry of the command
          T stored = (T) stored(outcome);
          context.caller().audit().concerns(() -> List.of(resource(stored)));
          return stored;
        });
  }

  /// Refuses a write in a secondary datacenter that stores no tokens.
  static void requireLocalTokens(AclSettings settings) {
    if (settings.secondary().isPresent() && !settings.storesTokens()) {
      throw refused("Local tokens are disabled: set acl.enable_token_replication");
    }
  }

  /// Refuses entries that a secondary datacenter does not own: the replication would delete them.
  private static void requireOwned(AclSettings settings, AclEntry entry) {
    if (settings.secondary().isEmpty()) {
      return;
    }
    requireLocalTokens(settings);
    if (entry instanceof AuthMethod method && method.tokenLocality().equals("global")) {
      throw refused(
          "Invalid Auth Method: TokenLocality 'global' can only be used in the primary datacenter");
    }
    if (entry instanceof Policy
        || entry instanceof Role
        || (entry instanceof Token token && !token.local())) {
      throw refused("Only the primary datacenter can write policies, roles and global tokens");
    }
  }

  /// The entry that a command has stored.
  ///
  /// @throws ApiException if the command was refused
  static AclEntry stored(Outcome outcome) {
    return switch (outcome) {
      case AclOutcome.Stored stored -> stored.entry();
      case AclOutcome.AlreadyBootstrapped refused ->
          throw new AlreadyBootstrappedException(refused.resetIndex());
      case Outcome.Failed failed -> throw refused(failed.message());
      default -> throw new IllegalStateException("not an ACL outcome: " + outcome);
    };
  }

  /// Refuses to delete a missing entry. Some releases of Nomad recognize the text.
  static void requireExisting(Indexed<? extends Optional<?>> entry, String kind) {
    if (entry.value().isEmpty()) {
      throw new ApiException(ErrorKind.NOT_FOUND, "Cannot find " + kind + " to delete");
    }
  }

  static CompletableFuture<Void> delete(Context context, AclCommand command) {
    return context.propose(command).thenApply(_ -> null);
  }

  static AclId newId(Context context) {
    return new AclId(context.random().uuid());
  }

  /// The name of an entry in the audit log.
  static String resource(AclEntry entry) {
    return switch (entry) {
      case Token token -> "token:" + token.accessor();
      case Policy policy -> "policy:" + policy.name();
      case Role role -> "role:" + role.name();
      case AuthMethod method -> "auth-method:" + method.name();
      case BindingRule rule -> "binding-rule:" + rule.id();
    };
  }

  /// Refuses an update whose body names another entry than its path.
  ///
  /// @param given the id in the body, which may be empty
  /// @param field the name of the id in the error
  static void requireSameId(AclId id, String given, String field) {
    if (!given.isEmpty() && !Ascii.same(given, id.text())) {
      throw badRequest(field + " in URL and payload do not match");
    }
  }

  static ApiException badRequest(String message) {
    return new ApiException(ErrorKind.BAD_REQUEST, "Bad request: " + message);
  }

  /// A write that only the primary datacenter executes.
  interface Global<R extends @Nullable Object> extends AclWrite<R> {
    @Override
    default boolean belongsToPrimary(Context context) {
      return true;
    }
  }
}
