package org.consulkv.server.acl;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.CommandProposer;
import org.consulkv.server.settings.AclSettings;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclOutcome;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// Writes tokens, policies, roles, auth methods and binding rules. Everything that a client sent is
/// checked here, and ids, secrets and times are settled, before anything is logged. Whether the
/// caller may write them is checked before. To be used on the leader, behind a read barrier.
///
/// Every method returns the entry as it is stored, or fails with an [ApiException].
///
/// Threading: thread-safe.
public final class AclWrites {
  private final CommandProposer writes;
  private final Supplier<Snapshot> snapshots;
  private final Clock clock;
  private final RandomSource randomSource;
  private final AclSettings settings;
  private volatile String reservedBootstrap = "";

  public AclWrites(
      CommandProposer writes,
      Supplier<Snapshot> snapshots,
      Clock clock,
      RandomSource randomSource,
      AclSettings settings) {
    this.writes = writes;
    this.snapshots = snapshots;
    this.clock = clock;
    this.randomSource = randomSource;
    this.settings = settings;
  }

  /// Refuses the first bootstrap with any other secret, so that no client can precede the agent.
  public void reserveBootstrap(String secret) {
    reservedBootstrap = secret;
  }

  /// Creates the first management token.
  ///
  /// @param resetIndex allows it once more if it is the index that the refusal named; else 0
  /// @param secret a UUID; empty for a random one
  public CompletableFuture<Token> bootstrap(long resetIndex, String secret) {
    if (!secret.isEmpty() && AclId.parse(secret).isEmpty()) {
      return failed(new ApiException(ErrorKind.BAD_REQUEST, "BootstrapSecret must be a UUID"));
    }
    if (!reservedBootstrap.isEmpty()
        && !reservedBootstrap.equals(secret)
        && AclQueries.resetIndex(snapshots.get()).isEmpty()) {
      return failed(
          new ApiException(
              ErrorKind.FORBIDDEN,
              "Permission denied: this server bootstraps access control itself"));
    }
    Token token =
        Token.of(
            new AclId(randomSource.uuid()),
            secret.isEmpty() ? randomSource.uuid().toString() : secret,
            "Bootstrap Token (Global Management)",
            Grants.of(Policy.GLOBAL_MANAGEMENT),
            clock.now());
    return store(Token.class, () -> new AclCommand.Bootstrap(token, resetIndex));
  }

  public CompletableFuture<Token> createToken(NewToken asked) {
    return store(Token.class, () -> new AclCommand.Create(validator().create(asked)));
  }

  public CompletableFuture<Token> updateToken(AclId accessor, NewToken asked) {
    return store(
        Token.class,
        () -> {
          Token before =
              AclQueries.token(snapshots.get(), WatchSet.NONE, accessor)
                  .value()
                  .orElseThrow(() -> refused("Cannot find token \"" + accessor + '"'));
          return new AclCommand.Update(validator().update(before, asked));
        });
  }

  /// Creates a token that is allowed the same as another one.
  ///
  /// @param description empty for that of the other token
  public CompletableFuture<Token> cloneToken(AclId accessor, String description) {
    return store(
        Token.class,
        () -> {
          Token other =
              AclQueries.token(snapshots.get(), WatchSet.NONE, accessor)
                  .value()
                  .orElseThrow(() -> new ApiException(ErrorKind.FORBIDDEN, "ACL not found"));
          return new AclCommand.Create(validator().copy(other, description));
        });
  }

  /// Creates the token of somebody who has logged in.
  ///
  /// @param bindings what it is allowed: the binding rules for its owner, with the names that they
  ///   computed
  /// @param datacenter where identities of nodes are valid
  public CompletableFuture<Token> login(
      AuthMethod method, String description, List<BindingRule> bindings, String datacenter) {
    return store(
        Token.class,
        () -> new AclCommand.Create(validator().login(method, description, bindings, datacenter)));
  }

  /// Deletes a token; one that does not exist counts as deleted, here and below.
  public CompletableFuture<Void> deleteToken(AclId accessor) {
    return accessor.equals(Token.ANONYMOUS)
        ? failed(refused("Delete operation not permitted on the anonymous token"))
        : delete(new AclCommand.DeleteToken(accessor));
  }

  /// @param datacenters where it is valid; empty for everywhere
  public CompletableFuture<Policy> createPolicy(
      String name, String description, String rules, List<String> datacenters) {
    return store(
        Policy.class,
        () -> {
          EntryValidator.policyName(name);
          if (AclQueries.policy(snapshots.get(), WatchSet.NONE, name).value().isPresent()) {
            throw refused("Invalid Policy: A Policy with Name \"" + name + "\" already exists");
          }
          AclId id = new AclId(randomSource.uuid());
          return new AclCommand.Create(policy(id, name, description, rules, datacenters));
        });
  }

  public CompletableFuture<Policy> updatePolicy(
      AclId id, String name, String description, String rules, List<String> datacenters) {
    return store(
        Policy.class,
        () -> {
          Policy before =
              AclQueries.policy(snapshots.get(), WatchSet.NONE, id)
                  .value()
                  .orElseThrow(() -> refused("cannot find policy " + id));
          if (id.equals(Policy.GLOBAL_MANAGEMENT)) {
            if (!rules.equals(before.rules())) {
              throw refused(
                  "Changing the Rules for the builtin global-management policy is not permitted");
            }
            if (!datacenters.equals(before.datacenters())) {
              throw refused(
                  "Changing the Datacenters of the builtin global-management policy is not"
                      + " permitted");
            }
          }
          EntryValidator.policyName(name);
          return new AclCommand.Update(policy(id, name, description, rules, datacenters));
        });
  }

  private static Policy policy(
      AclId id, String name, String description, String rules, List<String> datacenters) {
    EntryValidator.datacenters(datacenters);
    RuleParser.parse(rules);
    return new Policy(id, name, description, rules, datacenters, 0, 0);
  }

  public CompletableFuture<Void> deletePolicy(AclId id) {
    return id.equals(Policy.GLOBAL_MANAGEMENT)
        ? failed(refused("Delete operation not permitted on the builtin global-management policy"))
        : delete(new AclCommand.DeletePolicy(id));
  }

  public CompletableFuture<Role> createRole(String name, String description, NewGrants grants) {
    return store(
        Role.class,
        () ->
            new AclCommand.Create(role(new AclId(randomSource.uuid()), name, description, grants)));
  }

  public CompletableFuture<Role> updateRole(
      AclId id, String name, String description, NewGrants grants) {
    return store(Role.class, () -> new AclCommand.Update(role(id, name, description, grants)));
  }

  private Role role(AclId id, String name, String description, NewGrants grants) {
    EntryValidator.roleName(name);
    Grants valid = new GrantsValidator(snapshots.get(), "role", false).validate(grants);
    return new Role(id, name, description, valid, 0, 0);
  }

  public CompletableFuture<Void> deleteRole(AclId id) {
    return delete(new AclCommand.DeleteRole(id));
  }

  public CompletableFuture<AuthMethod> createAuthMethod(AuthMethod method) {
    return store(
        AuthMethod.class,
        () -> {
          EntryValidator.authMethod(method);
          return new AclCommand.Create(method);
        });
  }

  public CompletableFuture<AuthMethod> updateAuthMethod(AuthMethod method) {
    return store(
        AuthMethod.class,
        () -> {
          EntryValidator.authMethod(method);
          return new AclCommand.Update(method);
        });
  }

  /// Deletes an auth method, its binding rules, and the tokens that it created.
  public CompletableFuture<Void> deleteAuthMethod(String name) {
    return delete(
        settings.secondary().isEmpty()
            ? new AclCommand.DeleteAuthMethod(name)
            : new AclCommand.DeleteLocalAuthMethod(name));
  }

  /// Creates a binding rule. Its selector is checked before.
  ///
  /// @param rule whose id is ignored
  public CompletableFuture<BindingRule> createBindingRule(BindingRule rule) {
    return store(
        BindingRule.class,
        () -> {
          EntryValidator.bindingRule(rule);
          return new AclCommand.Create(
              new BindingRule(
                  new AclId(randomSource.uuid()),
                  rule.description(),
                  rule.authMethod(),
                  rule.selector(),
                  rule.bindType(),
                  rule.bindName(),
                  rule.bindVariable(),
                  0,
                  0));
        });
  }

  /// Replaces a binding rule. Its selector is checked before.
  public CompletableFuture<BindingRule> updateBindingRule(BindingRule rule) {
    return store(
        BindingRule.class,
        () -> {
          EntryValidator.bindingRule(rule);
          return new AclCommand.Update(rule);
        });
  }

  public CompletableFuture<Void> deleteBindingRule(AclId id) {
    return delete(new AclCommand.DeleteBindingRule(id));
  }

  private TokenValidator validator() {
    return new TokenValidator(snapshots.get(), clock.now(), randomSource);
  }

  private <T extends AclEntry> CompletableFuture<T> store(
      Class<T> type, Supplier<AclCommand> validated) {
    AclCommand command;
    try {
      command = validated.get();
      if (settings.secondary().isPresent()) {
        requireLocal(command);
      }
    } catch (ApiException refused) {
      return failed(refused);
    }
    return writes.propose(command).thenApply(outcome -> stored(type, outcome));
  }

  /// Refuses entries that a secondary datacenter does not own: the replication would delete them.
  private void requireLocal(AclCommand command) {
    if (!settings.storesTokens()) {
      throw refused("Local tokens are disabled: set acl.enable_token_replication");
    }
    AclEntry entry =
        switch (command) {
          case AclCommand.Create create -> create.entry();
          case AclCommand.Update update -> update.entry();
          default -> throw refused("Only the primary datacenter can be bootstrapped");
        };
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

  private static <T extends AclEntry> T stored(Class<T> type, Outcome outcome) {
    return switch (outcome) {
      case AclOutcome.Stored stored -> type.cast(stored.entry());
      case AclOutcome.AlreadyBootstrapped refused ->
          throw new ApiException(
              ErrorKind.FORBIDDEN,
              "Permission denied: ACL bootstrap no longer allowed (reset index: "
                  + refused.resetIndex()
                  + ")");
      case Outcome.Failed failed -> throw refused(failed.message());
      default -> throw new IllegalStateException("not an outcome of access control: " + outcome);
    };
  }

  private CompletableFuture<Void> delete(AclCommand command) {
    return writes.propose(command).thenApply(_ -> null);
  }

  private static <T> CompletableFuture<T> failed(ApiException refused) {
    return CompletableFuture.failedFuture(refused);
  }

  private static ApiException refused(String message) {
    return new ApiException(ErrorKind.REFUSED, message);
  }
}
