package org.consulkv.node.local;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.server.Server;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.server.error.ApiException;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// Queries the checks of a node, or of a service on it; the result is empty if it does not exist.
/// It has only the worst check, which decides the alias, so its size does not grow with the target.
public record AliasTarget(String node, String serviceId)
    implements BlockingQuery<Optional<List<Aliased>>> {
  private static final int MAX_TEXT_CHARS = 16_384;

  @Override
  public Indexed<Optional<List<Aliased>>> evaluate(Snapshot snapshot, WatchSet watches) {
    var found = CatalogQueries.node(snapshot, watches, node);
    var checks = CatalogQueries.nodeChecks(snapshot, watches, node);
    boolean exists =
        serviceId.isEmpty()
            ? found.value().isPresent()
            : found.value().filter(this::hasService).isPresent();
    Optional<List<Aliased>> answer =
        exists
            ? Optional.of(
                checks.value().stream()
                    .filter(this::belongsToTarget)
                    .map(LocalAliasSource::aliased)
                    .max(Comparator.comparing(Aliased::status))
                    .map(AliasTarget::abbreviated)
                    .stream()
                    .toList())
            : Optional.empty();
    return snapshot.indexed(Math.max(found.index(), checks.index()), answer);
  }

  /// Returns the current result; empty if the token does not permit reading the node and the
  /// service. Permissions and checks are from the same state, so a result of [#evaluate] only shows
  /// when to call this.
  public Optional<Indexed<Optional<List<Aliased>>>> read(Server server, String token) {
    Snapshot state = server.reads().snapshot();
    return isReadable(server, state, token)
        ? Optional.of(evaluate(state, WatchSet.NONE))
        : Optional.empty();
  }

  /// Whether the token permits reading the node and the service.
  public boolean isReadable(Server server, Snapshot state, String token) {
    Authorizer caller;
    try {
      caller = server.aclResolver().resolve(state, token).authorizer();
    } catch (ApiException _) {
      // The token does not exist, or is not loaded yet. Callers retry.
      var _ = server.aclResolver().load(state, token);
      return false;
    }
    return CatalogPermissions.mayReadNode(caller, node)
        && state
            .first(CatalogTables.SERVICE_ID, new NodeScopedId(node, serviceId), WatchSet.NONE)
            .map(service -> CatalogPermissions.mayRead(caller, service))
            .orElse(true);
  }

  private static Aliased abbreviated(Aliased check) {
    return new Aliased(
        check.id(),
        Quoting.abbreviate(check.name(), MAX_TEXT_CHARS),
        check.status(),
        Quoting.abbreviate(check.output(), MAX_TEXT_CHARS));
  }

  private boolean hasService(NodeServices node) {
    return node.services().stream().anyMatch(service -> FoldedName.same(service.id(), serviceId));
  }

  private boolean belongsToTarget(Check check) {
    return FoldedName.same(check.serviceId(), serviceId);
  }
}
