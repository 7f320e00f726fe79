package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.server.discovery.conflict.CatalogReplacements;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// The only way for clients and agents to register and deregister.
public final class CatalogWrites {
  private CatalogWrites() {}

  /// Whether a write sets an existing check to critical. Its stored status does not matter, because
  /// a change of that may still be in the log.
  public static boolean failsCheck(Context context, String node, Check check) {
    return check.status().equals(Check.CRITICAL)
        && context
            .snapshot()
            .first(CatalogTables.CHECK_ID, new NodeScopedId(node, check.id()), WatchSet.NONE)
            .isPresent();
  }

  static void requireApplied(Outcome outcome) {
    if (outcome instanceof Outcome.Failed failed) {
      throw new ApiException(ErrorKind.REFUSED, failed.message());
    }
  }

  /// Makes a change, all or nothing.
  ///
  /// @param automatic whether an agent repeats the change if it is lost, as anti-entropy does; see
  ///   [CommandProposer#automatic]
  public record Change(CatalogCommand request, boolean automatic)
      implements RetryableAction.WithoutResult {
    @Override
    public List<WriteSubject> subjects() {
      return automatic ? List.of() : WriteSubject.of(request);
    }

    /// A new leader may not have applied the sessions that depend on an agentless instance.
    @Override
    public boolean needsCurrentState(Context context) {
      return request instanceof Deregister removal && AgentlessNode.hasName(removal.node());
    }

    /// A deregistration and a failed check must get through, or a dead instance stays listed.
    @Override
    public boolean hasPriority(Context context) {
      return automatic
          || !(request instanceof Register register)
          || register.checks().stream()
              .anyMatch(check -> failsCheck(context, register.node().name(), check));
    }

    @Override
    public void validate() {
      if (request instanceof Register register) {
        RegistrationValidator.requireBounded(register);
      }
    }

    /// Other requests of the token must not delay the results of its checks.
    @Override
    public boolean isEssential(Context context) {
      return automatic;
    }

    /// The permission depends on the owners of the entries, so each attempt checks it.
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public List<String> resources() {
      return CatalogResources.of(request);
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      return run(context, context.store()::snapshot);
    }

    @Override
    public void requireSuccess(Outcome outcome) {
      requireApplied(outcome);
    }

    CompletableFuture<Void> run(Context context, Supplier<Snapshot> state) {
      return CommandProposer.untilOwnersHold(() -> propose(context, state.get()))
          .thenAccept(CatalogWrites::requireApplied);
    }

    private CompletableFuture<Outcome> propose(Context context, Snapshot state) {
      Caller caller = context.caller();
      var access = new CatalogWriteAccess(caller.authorizer(), state);
      Command command =
          switch (request) {
            case Register register -> {
              boolean keepsNode = access.keepsNode(register);
              caller.require(access.toRegister(register, keepsNode));
              yield RegistrationValidator.checked(
                  keepsNode ? register.withoutNodeUpdate() : register);
            }
            case Deregister deregister -> {
              caller.require(access.toDeregister(deregister));
              yield RegistrationValidator.checked(deregister);
            }
          };
      CommandProposer writes = context.proposer();
      CompletableFuture<Outcome> proposal =
          (automatic ? writes.automatic() : writes)
              .propose(command, caller.id(), CommandProposer.NO_AUTHOR, access.owners());
      return request instanceof Register register
          ? context
              .capability(CatalogReplacements.class)
              .observe(state, register.node().name(), register.service(), proposal)
          : proposal;
    }
  }
}
