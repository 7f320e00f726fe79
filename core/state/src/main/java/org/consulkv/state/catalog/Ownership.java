package org.consulkv.state.catalog;

import java.util.Optional;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The owner of a catalog entry or prepared query, which decides the permission that a change of
/// the entry needs.
///
/// @param node the node's name; empty for [Kind#NODE_ID], [Kind#QUERY] and [Kind#LOCKS]
/// @param id of the service, check, node, query or session; empty for [Kind#NODE]
/// @param owner null if the entry does not exist
public record Ownership(Kind kind, String node, String id, @Nullable String owner)
    implements Comparable<Ownership> {

  /// The kind of entry.
  public enum Kind {
    /// A node by its name. The owner is empty.
    NODE,
    /// A node by its UUID. The owner is the node's name.
    NODE_ID,
    /// A service instance. The owner is the name of the service.
    SERVICE,
    /// A check. The owner is the current name of its service, or empty for a check of the node.
    CHECK,
    /// A prepared query by its id. The owner is its name, after a mark for templates.
    QUERY,
    /// The caller may direct the probes of this node, or of the servers if the name is empty. It
    /// has no owner.
    PROBES,
    /// The locks of a session, by its id. The owner is a hash of their keys, which
    /// `AuthorizedCommand` computes.
    LOCKS
  }

  /// See [Kind#PROBES].
  public static Ownership ofProbes(String node) {
    return new Ownership(Kind.PROBES, node, "", null);
  }

  /// Looks up the current owner.
  public static Ownership of(StateView state, Kind kind, String node, String id) {
    Optional<String> owner =
        switch (kind) {
          case NODE -> state.first(CatalogTables.NODE_NAME, node, WatchSet.NONE).map(_ -> "");
          case NODE_ID ->
              Optional.ofNullable(state.all(CatalogTables.NODE_ID, id, WatchSet.NONE).next())
                  .map(Node::name);
          case PROBES, LOCKS -> Optional.empty();
          case SERVICE -> serviceName(state, node, id);
          case CHECK ->
              state
                  .first(CatalogTables.CHECK_ID, new NodeScopedId(node, id), WatchSet.NONE)
                  .map(check -> ownerOf(state, check));
          case QUERY ->
              QueryId.parse(id)
                  .flatMap(key -> QueryQueries.get(state, WatchSet.NONE, key).value())
                  .map(query -> (query.isTemplate() ? "template:" : "query:") + query.name());
        };
    return new Ownership(kind, node, id, owner.orElse(null));
  }

  /// A check keeps the old name of a service that was renamed.
  private static String ownerOf(StateView state, Check check) {
    return check.serviceId().isEmpty()
        ? ""
        : serviceName(state, check.node(), check.serviceId()).orElse(check.serviceName());
  }

  private static Optional<String> serviceName(StateView state, String node, String id) {
    return state
        .first(CatalogTables.SERVICE_ID, new NodeScopedId(node, id), WatchSet.NONE)
        .map(Service::name);
  }

  /// Whether the entry has the same owner in this state.
  public boolean holdsIn(StateView state) {
    return equals(of(state, kind, node, id));
  }

  @Override
  public int compareTo(Ownership other) {
    return OrderedKey.compare(this, other);
  }
}
