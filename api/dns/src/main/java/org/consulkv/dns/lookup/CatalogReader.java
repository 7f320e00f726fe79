package org.consulkv.dns.lookup;

import java.util.List;
import java.util.Optional;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// Reads the catalog for one question, and records the index of what was read. What the caller may
/// not read does not exist for it.
///
/// Threading: confined to one lookup.
final class CatalogReader {
  /// Aliases can lead to services whose instances are aliases again, which multiplies.
  private static final int MAX_ROWS_FOR_ALIASES = 50_000;

  final Snapshot snapshot;
  private final WatchSet watches;
  private final Authorizer caller;
  private long index = 1;
  private long rows;

  CatalogReader(Snapshot snapshot, WatchSet watches, Authorizer caller) {
    this.caller = caller;
    this.snapshot = snapshot;
    this.watches = watches;
  }

  /// The index of the last change of anything that was read so far.
  long index() {
    return index;
  }

  void count(List<Health> instances) {
    rows += instances.size();
  }

  /// Counts one more alias, and returns whether it may still be resolved.
  boolean mayFollowAlias() {
    return ++rows <= MAX_ROWS_FOR_ALIASES;
  }

  Optional<Node> node(String name) {
    Optional<Node> node = snapshot.first(CatalogTables.NODE_NAME, name, watches);
    seen(node.map(Node::modifyIndex).orElseGet(() -> snapshot.lastIndex(CatalogTables.NODES)));
    return node.or(() -> CatalogQueries.nodeById(snapshot, watches, name)).filter(this::mayRead);
  }

  boolean mayRead(Node node) {
    return CatalogPermissions.mayRead(caller, node);
  }

  boolean mayRead(Service service) {
    return CatalogPermissions.mayRead(caller, service);
  }

  List<Health> health(String service) {
    return readable(CatalogQueries.health(snapshot, watches, service));
  }

  List<Health> connectHealth(String service) {
    List<Health> proxies = readable(CatalogQueries.connectHealth(snapshot, watches, service));
    return caller.allows(Resource.SERVICE, Access.READ, service) ? proxies : List.of();
  }

  private List<Health> readable(Indexed<List<Health>> found) {
    seen(found.index());
    count(found.value());
    if (caller.allows(Resource.NODE, Access.READ) && caller.allows(Resource.SERVICE, Access.READ)) {
      return found.value();
    }
    return found.value().stream()
        .filter(instance -> CatalogPermissions.mayRead(caller, instance))
        .toList();
  }

  private void seen(long later) {
    index = Math.max(index, later);
  }
}
