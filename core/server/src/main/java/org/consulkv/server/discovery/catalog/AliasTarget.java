package org.consulkv.server.discovery.catalog;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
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
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// Reads the checks of a node, and those of a service on it, for an alias check. The result is
/// empty if the target does not exist. It has only the id, status and the start of the name and
/// output of the worst check, so its size does not grow with the target.
///
/// @param serviceId empty for the node itself
public record AliasTarget(String node, String serviceId) implements Read<Optional<List<Check>>> {
  private static final int MAX_TEXT_CHARS = 16_384;

  @Override
  public Permission permission(Context context) {
    return AgentPermissions.toReadNode(node);
  }

  /// The permission for the service depends on its stored name.
  @Override
  public ResultFilter<Optional<List<Check>>> filter() {
    return ResultFilter.whileReading(caller -> caller.allows(Resource.SERVICE, Access.READ));
  }

  @Override
  public Indexed<Optional<List<Check>>> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    var found = CatalogQueries.node(state, context.watches(), node);
    var checks = CatalogQueries.nodeChecks(state, context.watches(), node);
    var service =
        state.first(CatalogTables.SERVICE_ID, new NodeScopedId(node, serviceId), WatchSet.NONE);
    service.ifPresent(it ->
        AgentPermissions.toReadService(it.name()).concealingName().require(context.authorizer()));
    boolean exists = serviceId.isEmpty() ? found.value().isPresent() : service.isPresent();
    return state.indexed(
        Math.max(found.index(), checks.index()),
        exists ? Optional.of(worst(checks.value())) : Optional.empty());
  }

  private List<Check> worst(List<Check> checks) {
    return checks.stream()
        .filter(
            check -> check.serviceId().isEmpty() || FoldedName.same(check.serviceId(), serviceId))
        .max(Comparator.comparingInt(AliasTarget::severity))
        .map(check ->
            Check.of(node, check.id(), Quoting.abbreviate(check.name(), MAX_TEXT_CHARS), "")
                .withResult(check.status(), Quoting.abbreviate(check.output(), MAX_TEXT_CHARS)))
        .stream()
        .toList();
  }

  private static int severity(Check check) {
    return switch (check.status()) {
      case Check.PASSING -> 0;
      case Check.WARNING -> 1;
      default -> 2;
    };
  }
}
