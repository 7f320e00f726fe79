package org.consulkv.server.discovery.catalog;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.check.RestartReason;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.discovery.conflict.InstanceHolders;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogOutcome;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.jspecify.annotations.Nullable;

/// Maintenance mode of any node or instance in the catalog.
public final class Maintenance {
  private static final int MAX_REASON_LENGTH = 4_096;

  private Maintenance() {}

  /// Creates the check that puts a node or a service in maintenance mode.
  ///
  /// @param service null for the node
  public static Check check(String node, @Nullable Service service, String reason) {
    String notes =
        !reason.isEmpty()
            ? reason
            : "Maintenance mode is enabled for this "
                + (service == null ? "node" : "service")
                + ", but no reason was provided. This is a default message.";
    return new Check(
        node,
        service == null ? Check.NODE_MAINTENANCE : Check.SERVICE_MAINTENANCE + service.id(),
        service == null ? "Node Maintenance Mode" : "Service Maintenance Mode",
        Check.CRITICAL,
        notes,
        "",
        service == null ? "" : service.id(),
        service == null ? "" : service.name(),
        service == null ? null : service.tags(),
        service != null && RestartReason.matches(reason) ? Check.RESTART : "maintenance",
        "",
        "",
        0,
        Check.Definition.NONE,
        0,
        0);
  }

  /// Whether a request changes the maintenance mode, on an agent or in the catalog. The first
  /// reason is kept, except that an operator's replaces that of a [restart][RestartReason]. A
  /// request with the reason of a restart ends only the maintenance of a restart.
  ///
  /// @param requested the [#check] with the reason of the request
  public static boolean changes(Optional<Check> stored, boolean enable, Check requested) {
    if (enable) {
      return stored.isEmpty() || (isRestart(stored.get()) && !isRestart(requested));
    }
    return !isRestart(requested) || stored.filter(Maintenance::isRestart).isPresent();
  }

  /// Whether a maintenance mode is that of a restart. The reason decides, because data of state
  /// version 4 has such checks without their type.
  public static boolean isRestart(Check check) {
    return !check.serviceId().isEmpty() && RestartReason.matches(check.notes());
  }

  /// An authorized change for an agent.
  ///
  /// @param serviceId empty for the node itself
  /// @param serviceName the name that was authorized; the agent refuses an instance with another
  public record Change(
      String node, String serviceId, String serviceName, boolean enable, String reason) {}

  /// Passes changes to agents.
  public interface Agents {
    /// Completes when the node's agent has made and saved the change, or fails with an
    /// [ApiException]. Does not block.
    CompletableFuture<Void> send(Change change);

    /// Answers an authorized call of an agent. Does not block.
    List<Change> redeem(Redeem call);
  }

  /// Begins or ends maintenance: first on the node's agent, if it has one, and then in the catalog.
  /// The agent writes the catalog too, but the caller must find its change there at once, also if
  /// the token that registered the service has expired.
  ///
  /// @param serviceId empty for the node itself
  public record Switch(
      String node, String serviceId, boolean enable, String reason, long registrant, String source)
      implements RetryableAction.WithoutResult {

    /// A change by an operator, who need not be the process or the host of an agentless instance.
    public Switch(String node, String serviceId, boolean enable, String reason) {
      this(node, serviceId, enable, reason, 0, "");
    }

    @Override
    public List<WriteSubject> subjects() {
      return List.of(WriteSubject.maintenance(node, serviceId, enable));
    }

    @Override
    public boolean hasPriority(Context context) {
      return enable;
    }

    @Override
    public void requireSuccess(Outcome outcome) {
      CatalogWrites.requireApplied(outcome);
      if (outcome instanceof TxnOutcome.RolledBack) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "Nothing was changed: another request has just changed the instance. Try again");
      }
    }

    @Override
    public void validate() {
      if (node.isEmpty()) {
        throw new ApiException(ErrorKind.BAD_REQUEST, "Missing node name");
      }
      if (reason.length() > MAX_REASON_LENGTH) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST,
            "The reason may have at most " + MAX_REASON_LENGTH + " characters");
      }
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    /// Only callers that may write some service learn that an instance does not exist.
    @Override
    public Permission permission(Context context) {
      if (serviceId.isEmpty()) {
        return Permission.of(Resource.NODE, Access.WRITE, node);
      }
      return instance(context.snapshot())
          .map(service ->
              Permission.of(Resource.SERVICE, Access.WRITE, service.name()).concealingName())
          .orElseGet(() -> Permission.any(Resource.SERVICE, Access.WRITE));
    }

    @Override
    public List<String> resources() {
      return serviceId.isEmpty()
          ? List.of("node:" + node)
          : List.of("node:" + node, "service:" + serviceId);
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      Snapshot state = context.snapshot();
      Node row = requireNode(state);
      if (serviceId.isEmpty() && AgentlessNode.is(state, node)) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST,
            "The node "
                + AgentlessNode.NAME
                + " is virtual and has no maintenance mode; name one of its instances as the"
                + " service");
      }
      Service service =
          serviceId.isEmpty()
              ? null
              : instance(state)
                  .orElseThrow(() ->
                      notFound(
                          "Node "
                              + Quoting.go(node)
                              + " has no instance "
                              + Quoting.go(serviceId)));
      if (service != null && AgentlessNode.is(state, node)) {
        InstanceHolders.requireAgentless(
            state, serviceId, registrant, InstanceHolders.sender(context, source));
      }

      Check check = check(row.name(), service, reason);
      if (!CatalogQueries.isAgent(state, row)) {
        return write(context, check);
      }
      return context
          .capability(Agents.class)
          .send(new Change(row.name(), check.serviceId(), check.serviceName(), enable, reason))
          .thenCompose(_ -> write(context, check));
    }

    private CompletableFuture<Void> write(Context context, Check check) {
      if (isRestart(check)) {
        return CommandProposer.untilOwnersHold(() -> proposeForRestart(context, check))
            .thenAccept(this::requireSuccess);
      }
      Snapshot state = context.store().snapshot();
      if (!enable) {
        // The owner in the command stands for the permission, also if the check is gone already.
        return context
            .propose(
                new CatalogCommand.Deregister(check.node(), "", check.id(), check.serviceName()))
            .thenAccept(CatalogWrites::requireApplied);
      }
      return changes(stored(state, check), true, check)
          ? new CatalogWrites.Change(registration(state, check), false).run(context)
          : CompletableFuture.completedFuture(null);
    }

    /// The change of an operator may be in the log and not yet in the state, so the command applies
    /// only if the check is still absent, or still has its index.
    private CompletableFuture<Outcome> proposeForRestart(Context context, Check check) {
      Snapshot state = context.store().snapshot();
      Optional<Check> stored = stored(state, check);
      if (!changes(stored, enable, check)) {
        return CompletableFuture.completedFuture(CatalogOutcome.DONE);
      }
      var access = new CatalogWriteAccess(context.caller().authorizer(), state);
      context.caller().require(access.toWrite(check.node(), check));
      Set<Ownership> owners = new LinkedHashSet<>(access.owners());
      owners.add(Ownership.of(state, Ownership.Kind.CHECK, check.node(), check.id()));
      Command command =
          enable
              ? RegistrationValidator.checked(registration(state, check))
              : new TxnCommand(
                  List.of(new TxnOp.CheckOp(CatalogVerb.DELETE_CAS, stored.orElseThrow())));
      return context
          .proposer()
          .propose(command, context.caller().id(), CommandProposer.NO_AUTHOR, List.copyOf(owners));
    }

    private static Optional<Check> stored(Snapshot state, Check check) {
      return state
          .first(CatalogTables.CHECK_ID, new NodeScopedId(check.node(), check.id()), WatchSet.NONE)
          .filter(known -> known.status().equals(Check.CRITICAL));
    }

    private CatalogCommand.Register registration(Snapshot state, Check check) {
      return new CatalogCommand.Register(
          requireNode(state), true, Optional.empty(), List.of(check));
    }

    private Node requireNode(Snapshot state) {
      return state
          .first(CatalogTables.NODE_NAME, node, WatchSet.NONE)
          .orElseThrow(() -> notFound("Unknown node " + Quoting.go(node)));
    }

    private Optional<Service> instance(Snapshot state) {
      return state.first(
          CatalogTables.SERVICE_ID, new NodeScopedId(node, serviceId), WatchSet.NONE);
    }

    private static ApiException notFound(String message) {
      return new ApiException(ErrorKind.NOT_FOUND, message);
    }
  }

  /// @param changes one; none for the second call, and if the ticket is not valid
  public record TicketContent(List<Change> changes) {
    public TicketContent {
      changes = List.copyOf(changes);
    }
  }

  /// Gives an agent the change that waits for it on the leader, or takes its result.
  ///
  /// @param done whether this is the second call, which has the result
  /// @param error why the change failed; empty if it was made
  /// @param notFound whether it failed because the agent does not have the instance
  public record Redeem(String node, String ticket, boolean done, String error, boolean notFound)
      implements Action<TicketContent> {
    /// It continues a request that was admitted.
    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.NODE, Access.WRITE, node);
    }

    @Override
    public CompletableFuture<TicketContent> run(Context context) {
      List<Change> changes = context.capability(Agents.class).redeem(this);
      return CompletableFuture.completedFuture(new TicketContent(changes));
    }
  }
}
