package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.radix.WatchSet;

/// The catalog as the caller of a [CatalogLookup] sees it: rows that it may not read do not exist.
/// Records the index of the rows that were read.
///
/// Threading: confined to one lookup.
public final class CatalogReader {
  /// Aliases can lead to services whose instances are aliases again, which multiplies.
  private static final int MAX_ROWS_FOR_ALIASES = 50_000;

  private final ReadContext context;
  private final Snapshot snapshot;
  private final WatchSet watches;
  private final Authorizer caller;
  private final HealthThresholds thresholds;
  private final CatalogDigests digests;
  private boolean metAlias;
  private long index = 1;
  private long rows;

  CatalogReader(ReadContext context) {
    this.context = context;
    digests = context.store().digests();
    caller = context.authorizer();
    thresholds = context.thresholds();
    snapshot = context.snapshot();
    watches = context.watches();
  }

  /// A read inside a lookup that checks a token of its own, such as a prepared query.
  public interface Part<T> {
    T evaluate(ReadContext context);
  }

  public <T> T read(Part<T> part) {
    return part.evaluate(context);
  }

  /// The index of the last change of anything that was read so far.
  long index() {
    return index;
  }

  /// Counts instances that the lookup got in another way towards [#mayFollowAlias].
  public void count(List<Health> instances) {
    rows += instances.size();
  }

  /// Counts one more alias, and returns whether it may still be resolved.
  public boolean mayFollowAlias() {
    metAlias = true;
    return ++rows <= MAX_ROWS_FOR_ALIASES;
  }

  /// Whether [#mayFollowAlias] was called.
  public boolean hasMetAlias() {
    return metAlias;
  }

  /// An index that changes with the result of [#health] and with the configuration entries, and is
  /// cheap to get. It is not filtered, so it must not be sent to the caller.
  public long versionOf(String service) {
    return Math.max(
        CatalogQueries.serviceIndex(snapshot, WatchSet.NONE, service),
        snapshot.lastIndex(ConfigTable.TABLE));
  }

  /// Whether the caller sees all nodes, whichever exist.
  public boolean seesAllNodes() {
    return caller.allows(Resource.NODE, Access.READ);
  }

  /// Whether the caller sees all instances of all services, whichever exist.
  public boolean seesAllInstances() {
    return readsAll(caller);
  }

  /// The node with this name or id.
  public Optional<Node> node(String name) {
    Optional<Node> node = snapshot.first(CatalogTables.NODE_NAME, name, watches);
    seen(node.map(Node::modifyIndex).orElseGet(() -> snapshot.lastIndex(CatalogTables.NODES)));
    return node.or(() -> CatalogQueries.nodeById(snapshot, watches, name))
        .filter(found -> CatalogPermissions.mayRead(caller, found));
  }

  /// The first node by name that has an address. A blocking query does not watch it.
  ///
  /// @param isSame whether a text is one of the forms of that address
  public Optional<Node> nodeAt(String address, Predicate<String> isSame) {
    return digests.nodesMaybeAt(snapshot, address).stream()
        .filter(node -> isSame.test(node.address()) && CatalogPermissions.mayRead(caller, node))
        .findFirst();
  }

  /// As [#nodeAt], for services that have an address of their own.
  public Optional<Service> serviceAt(String address, Predicate<String> isSame) {
    return digests.instancesMaybeAt(snapshot, address).stream()
        .filter(one -> isSame.test(one.address()) && CatalogPermissions.mayRead(caller, one))
        .findFirst();
  }

  public InstanceSet health(String service) {
    return readable(service, CatalogQueries.health(snapshot, watches, service));
  }

  public InstanceSet connectHealth(String service) {
    InstanceSet proxies = readable(service, GatewayQueries.meshHealth(snapshot, watches, service));
    return caller.allows(Resource.SERVICE, Access.READ, service) ? proxies : InstanceSet.EMPTY;
  }

  /// The instances of the ingress gateways in front of a service.
  public InstanceSet ingressHealth(String service) {
    seen(snapshot.lastIndex(ConfigTable.TABLE));
    InstanceSet gateways = readable(service, HealthReads.Target.INGRESS.find(context, service));
    return caller.allows(Resource.SERVICE, Access.READ, service) ? gateways : InstanceSet.EMPTY;
  }

  private InstanceSet readable(String service, Indexed<List<Health>> found) {
    seen(found.index());
    count(found.value());
    InstanceSet all = InstanceSet.of(thresholds, service, found.value());
    if (readsAll(caller)) {
      return all;
    }
    return all.with(
        found.value().stream()
            .filter(instance -> CatalogPermissions.mayRead(caller, instance))
            .toList());
  }

  static boolean readsAll(Authorizer caller) {
    return caller.allows(Resource.NODE, Access.READ)
        && caller.allows(Resource.SERVICE, Access.READ);
  }

  private void seen(long later) {
    index = Math.max(index, later);
  }
}
