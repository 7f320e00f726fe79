package org.consulkv.server.security.login;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.AclRead;
import org.consulkv.server.security.acl.AclWrite;
import org.consulkv.server.security.acl.EntryValidator;
import org.consulkv.state.Indexed;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.radix.WatchSet;

/// The operations on auth methods and their binding rules.
public final class AuthMethodOperations {
  private AuthMethodOperations() {}

  public record Create(AuthMethod method) implements AclWrite<AuthMethod> {
    @Override
    public CompletableFuture<AuthMethod> run(Context context) {
      return store(context, method, true);
    }
  }

  public record Update(String name, AuthMethod method) implements AclWrite<AuthMethod> {
    @Override
    public void validate() {
      if (!method.name().isEmpty() && !method.name().equals(name)) {
        throw AclWrite.badRequest("AuthMethod Name in URL and payload do not match");
      }
    }

    @Override
    public CompletableFuture<AuthMethod> run(Context context) {
      return store(context, method.named(name), false);
    }
  }

  private static CompletableFuture<AuthMethod> store(
      Context context, AuthMethod method, boolean isNew) {
    AuthMethods.validate(method);
    EntryValidator.authMethod(method);
    return AclWrite.store(context, method, isNew);
  }

  /// Deletes an auth method, its binding rules, and the tokens that it created.
  public record Delete(String name) implements AclWrite<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      return AclWrite.delete(
          context,
          context.aclSettings().secondary().isEmpty()
              ? new AclCommand.DeleteAuthMethod(name)
              : new AclCommand.DeleteLocalAuthMethod(name));
    }
  }

  public record Get(String name) implements AclRead<Optional<AuthMethod>> {
    @Override
    public Indexed<Optional<AuthMethod>> evaluate(ReadContext context) {
      return AclQueries.authMethod(context.snapshot(), context.watches(), name);
    }
  }

  public record All() implements AclRead<List<AuthMethod>> {
    @Override
    public Indexed<List<AuthMethod>> evaluate(ReadContext context) {
      return AclQueries.authMethods(context.snapshot(), context.watches());
    }
  }

  /// @param rule whose id is ignored
  public record CreateRule(BindingRule rule) implements AclWrite<BindingRule> {
    @Override
    public CompletableFuture<BindingRule> run(Context context) {
      return store(context, rule.withId(AclWrite.newId(context)), true);
    }
  }

  public record UpdateRule(AclId id, BindingRule rule) implements AclWrite<BindingRule> {
    @Override
    public void validate() {
      if (!rule.id().equals(AclJson.NO_ID)) {
        AclWrite.requireSameId(id, rule.id().text(), "BindingRule ID");
      }
    }

    @Override
    public CompletableFuture<BindingRule> run(Context context) {
      return store(context, rule.withId(id), false);
    }
  }

  /// If the rule's auth method does not exist, the command is refused.
  private static CompletableFuture<BindingRule> store(
      Context context, BindingRule rule, boolean isNew) {
    AclQueries.authMethod(context.snapshot(), WatchSet.NONE, rule.authMethod())
        .value()
        .ifPresent(method -> AuthMethods.validate(method, rule));
    EntryValidator.bindingRule(rule);
    return AclWrite.store(context, rule, isNew);
  }

  public record DeleteRule(AclId id) implements AclWrite<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      return AclWrite.delete(context, new AclCommand.DeleteBindingRule(id));
    }
  }

  public record GetRule(AclId id) implements AclRead<Optional<BindingRule>> {
    @Override
    public Indexed<Optional<BindingRule>> evaluate(ReadContext context) {
      return AclQueries.bindingRule(context.snapshot(), context.watches(), id);
    }
  }

  /// @param authMethod only the rules of this method; empty for all
  public record Rules(String authMethod) implements AclRead<List<BindingRule>> {
    @Override
    public Indexed<List<BindingRule>> evaluate(ReadContext context) {
      return AclQueries.bindingRules(context.snapshot(), context.watches(), authMethod);
    }
  }
}
