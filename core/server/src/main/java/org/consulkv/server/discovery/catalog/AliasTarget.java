package org.consulkv.server.discovery.catalog;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.radix.WatchSet;

/// Reads the checks of a node, and those of a service on it, for an alias check. The result is
/// empty if the target does not exist. It has only the id, status and the start of the name and
/// output of the worst check, so its size does not grow with the target.
///
/// @param serviceId empty for the node itself
public record AliasTarget(String node, String serviceId) implements Read<Optional<List<Check>>> {
  /// The status of an alias check depends on it.
  @Override
  public boolean hasPriority(Context context) {
    return true;
  }

  private static final int MAX_TEXT_CHARS = 16_384;

  /// Like an agent's own services, agentless instances need no permission for their node.
  @Override
  public Permission permission(Context context) {
    boolean isAgentless =
        !serviceId.isEmpty()
            && AgentlessNode.hasName(node)
            && AgentlessNode.conflictingNode(context.snapshot()).isEmpty();
    return isAgentless ? Permission.NONE : AgentPermissions.toReadNode(node);
  }

  /// The permission for the service depends on its stored name.
  @Override
  public ResultFilter<Optional<List<Check>>> filter() {
    return ResultFilter.whileReading(caller -> caller.allows(Resource.SERVICE, Access.READ));
  }

  @Override
  public Indexed<Optional<List<Check>>> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    WatchSet watches = context.watches();
    var service = state.first(CatalogTables.SERVICE_ID, new NodeScopedId(node, serviceId), watches);
    service.ifPresent(it ->
        AgentPermissions.toReadService(it.name()).concealingName().require(context.authorizer()));
    boolean exists =
        serviceId.isEmpty()
            ? state.first(CatalogTables.NODE_NAME, node, watches).isPresent()
            : service.isPresent();
    long index =
        Math.max(
            state.lastIndex(CatalogTables.NODES),
            Math.max(
                state.lastIndex(CatalogTables.SERVICES), state.lastIndex(CatalogTables.CHECKS)));
    index = Math.max(index, state.lastIndex(CheckHistory.TABLE));
    return state.indexed(index, exists ? Optional.of(worst(state, watches)) : Optional.empty());
  }

  /// Reads only the checks of the target, because the virtual node has those of many instances.
  private List<Check> worst(Snapshot state, WatchSet watches) {
    return Stream.of("", serviceId)
        .distinct()
        .flatMap(id ->
            state
                .all(CatalogTables.CHECK_NODE_SERVICE, new NodeScopedId(node, id), watches)
                .stream())
        .map(check -> withStart(state, check, watches).withoutSecrets())
        .max(
            Comparator.comparingInt(AliasTarget::severity)
                .thenComparing(check -> !StartingOutput.matches(check.output())))
        .map(check ->
            Check.of(node, check.id(), Quoting.abbreviate(check.name(), MAX_TEXT_CHARS), "")
                .withResult(check.status(), Quoting.abbreviate(check.output(), MAX_TEXT_CHARS)))
        .stream()
        .toList();
  }

  /// Only the history shows whether a critical check without output has had a result.
  private static Check withStart(Snapshot state, Check check, WatchSet watches) {
    boolean isStarting =
        check.status().equals(Check.CRITICAL)
            && state
                .first(CheckHistory.ID, new NodeScopedId(check.node(), check.id()), watches)
                .filter(CheckHistory::isStarting)
                .isPresent();
    return isStarting ? check.withResult(check.status(), StartingOutput.TEXT) : check;
  }

  private static int severity(Check check) {
    return switch (check.status()) {
      case Check.PASSING -> 0;
      case Check.WARNING -> 1;
      default -> 2;
    };
  }
}
