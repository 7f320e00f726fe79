package org.consulkv.server.security.acl;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.security.acl.PolicyOperations.NewPolicy;
import org.consulkv.server.security.acl.RoleOperations.NewRole;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;

/// Runs the writes of access control with all permissions. Every refusal fails the future.
record AclClient(Server server) {
  <R> CompletableFuture<R> run(Action<R> action) {
    return completedFuture(action)
        .thenCompose(it -> server.gateway().execute(Envelope.ofSystem(), it));
  }

  private CompletableFuture<Token> token(AclWrite<TokenView> write) {
    return run(write).thenApply(TokenView::token);
  }

  void reserveBootstrap(String secret) {
    run(new TokenWrites.ReserveBootstrap(secret)).join();
  }

  CompletableFuture<Token> bootstrap(long resetIndex, String secret) {
    return token(new TokenWrites.Bootstrap(resetIndex, secret));
  }

  CompletableFuture<Token> createToken(NewToken token) {
    return token(new TokenWrites.Create(token));
  }

  CompletableFuture<Token> updateToken(AclId accessor, NewToken token) {
    return token(new TokenWrites.Update(accessor, token));
  }

  CompletableFuture<Token> cloneToken(AclId accessor, String description) {
    return token(new TokenWrites.Clone(accessor, description));
  }

  /// A login whose credentials count as verified.
  CompletableFuture<Token> login(AuthMethod method, List<BindingRule> bindings) {
    return token(context -> TokenWrites.createForLogin(context, method, "", bindings));
  }

  CompletableFuture<Void> deleteToken(AclId accessor) {
    return run(new TokenWrites.Delete(accessor));
  }

  CompletableFuture<Policy> createPolicy(
      String name, String description, String rules, List<String> datacenters) {
    return run(
        new PolicyOperations.Create(new NewPolicy("", name, description, rules, datacenters)));
  }

  CompletableFuture<Policy> updatePolicy(
      AclId id, String name, String description, String rules, List<String> datacenters) {
    return run(
        new PolicyOperations.Update(id, new NewPolicy("", name, description, rules, datacenters)));
  }

  CompletableFuture<Void> deletePolicy(AclId id) {
    return run(new PolicyOperations.Delete(id));
  }

  CompletableFuture<Role> createRole(String name, String description, NewGrants grants) {
    return run(new RoleOperations.Create(new NewRole("", name, description, grants)))
        .thenApply(RoleView::role);
  }

  CompletableFuture<Role> updateRole(AclId id, String name, String description, NewGrants grants) {
    return run(new RoleOperations.Update(id, new NewRole("", name, description, grants)))
        .thenApply(RoleView::role);
  }

  CompletableFuture<Void> deleteRole(AclId id) {
    return run(new RoleOperations.Delete(id));
  }

  /// Stores an auth method or a binding rule as it is: the extension `login` has their operations.
  <T extends AclEntry> CompletableFuture<T> store(T entry) {
    AclWrite<T> write = context -> AclWrite.store(context, entry, true);
    return run(write);
  }
}
