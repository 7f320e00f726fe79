package org.consulkv.server.security.acl;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.state.Indexed;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Role;
import org.consulkv.state.radix.WatchSet;

/// The operations on roles.
public final class RoleOperations {
  private RoleOperations() {}

  /// A role as a client sends it. Texts that it left out are empty.
  public record NewRole(String id, String name, String description, NewGrants grants) {
    private CompletableFuture<RoleView> store(Context context, AclId chosen, boolean isNew) {
      EntryValidator.roleName(name);
      Grants valid = new GrantsValidator(context.snapshot(), "role", false).validate(grants);
      return AclWrite.store(context, new Role(chosen, name, description, valid, 0, 0), isNew)
          .thenApply(role -> RoleView.of(context.snapshot(), role));
    }
  }

  public record Create(NewRole role) implements AclWrite.Global<RoleView> {
    @Override
    public void validate() {
      if (!role.id().isEmpty()) {
        throw AclWrite.badRequest("Cannot specify the ID when creating a new role");
      }
    }

    @Override
    public CompletableFuture<RoleView> run(Context context) {
      return role.store(context, AclWrite.newId(context), true);
    }
  }

  public record Update(AclId id, NewRole role) implements AclWrite.Global<RoleView> {
    @Override
    public void validate() {
      AclWrite.requireSameId(id, role.id(), "Role ID");
    }

    @Override
    public CompletableFuture<RoleView> run(Context context) {
      return role.store(context, id, false);
    }
  }

  public record Delete(AclId id) implements AclWrite.Global<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      AclWrite.requireExisting(AclQueries.role(context.snapshot(), WatchSet.NONE, id), "role");
      return AclWrite.delete(context, new AclCommand.DeleteRole(id));
    }
  }

  public record Get(AclId id) implements AclRead.OfGrants<Optional<RoleView>> {
    @Override
    public Indexed<Optional<RoleView>> evaluate(ReadContext context) {
      return AclQueries.role(context.snapshot(), context.watches(), id)
          .map(found -> found.map(role -> RoleView.of(context.snapshot(), role)));
    }
  }

  public record Named(String name) implements AclRead.OfGrants<Optional<RoleView>> {
    @Override
    public Indexed<Optional<RoleView>> evaluate(ReadContext context) {
      return AclQueries.role(context.snapshot(), context.watches(), name)
          .map(found -> found.map(role -> RoleView.of(context.snapshot(), role)));
    }
  }

  /// @param policy only roles that are linked to it, if present
  public record All(Optional<AclId> policy) implements AclRead.OfGrants<List<RoleView>> {
    @Override
    public Indexed<List<RoleView>> evaluate(ReadContext context) {
      return AclQueries.roles(context.snapshot(), context.watches(), policy)
          .map(roles -> roles.stream().map(role -> RoleView.of(context.snapshot(), role)).toList());
    }
  }
}
