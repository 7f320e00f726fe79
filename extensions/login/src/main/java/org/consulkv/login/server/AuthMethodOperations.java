package org.consulkv.login.server;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.AclRead;
import org.consulkv.server.security.acl.AclWrite;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.radix.WatchSet;

/// The operations on auth methods and their binding rules.
public final class AuthMethodOperations {
  private AuthMethodOperations() {}

  /// Creates an auth method, or replaces the one with its name. Set-up jobs, such as that of
  /// consul-k8s, repeat this request at every run.
  ///
  /// @param method without a type, it keeps that of the stored method
  public record Put(AuthMethod method) implements AclWrite<AuthMethod> {
    /// @throws ApiException if the method has another name than the path of its request
    public static Put at(String name, AuthMethod method) {
      if (!method.name().isEmpty() && !method.name().equals(name)) {
        throw AclWrite.badRequest("AuthMethod Name in URL and payload do not match");
      }
      return new Put(method.named(name));
    }

    @Override
    public CompletableFuture<AuthMethod> run(Context context) {
      Optional<AuthMethod> stored = stored(context.snapshot());
      if (stored.isPresent()) {
        return replace(context, stored.get());
      }
      return store(context, method, true)
          .exceptionallyComposeAsync(
              failure ->
                  // A concurrent request may have created it first.
                  stored(context.store().snapshot())
                      .filter(_ -> isRefusal(failure))
                      .map(first -> replace(context, first))
                      .orElseGet(() -> CompletableFuture.failedFuture(failure)),
              Thread::startVirtualThread);
    }

    private static boolean isRefusal(Throwable failure) {
      return AsyncErrors.cause(failure) instanceof ApiException error
          && error.kind() == ErrorKind.REFUSED;
    }

    private Optional<AuthMethod> stored(Snapshot state) {
      return AclQueries.authMethod(state, WatchSet.NONE, method.name()).value();
    }

    /// The selectors and names of binding rules are valid only for one type.
    private CompletableFuture<AuthMethod> replace(Context context, AuthMethod stored) {
      if (!method.type().isEmpty() && !method.type().equals(stored.type())) {
        throw ApiException.refused("the Type field of an Auth Method is immutable");
      }
      return store(context, method.ofType(stored.type()), false);
    }
  }

  private static CompletableFuture<AuthMethod> store(
      Context context, AuthMethod method, boolean isNew) {
    AuthMethods.validate(method);
    AuthMethodValidator.authMethod(method);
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
    AuthMethodValidator.bindingRule(rule);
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
