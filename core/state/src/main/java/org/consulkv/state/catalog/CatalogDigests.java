package org.consulkv.state.catalog;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables.ServiceChange;
import org.consulkv.state.catalog.ServiceDigest.Kind;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Answers queries about the whole catalog without visiting every instance. It caches a
/// [ServiceDigest] for each service, and reads only the instances of services that have changed
/// since the previous query. The results are still functions of the snapshot, and writes pay
/// nothing.
///
/// Versions are compared by identity, because equal indexes can mean other data after a restore.
/// The cache takes less memory than the estimates of the rows have to spare.
///
/// Threading: thread-safe; each cached value is immutable, and two threads may compute the same
/// one.
@SuppressWarnings("ReferenceEquality")
public final class CatalogDigests {
  private volatile Services services = Services.of(new Object(), List.of(), List.of());
  private volatile NodeCount nodeCount = new NodeCount(new Object(), 0);
  private volatile @Nullable NodeAddresses nodeAddresses;

  /// @param changes the row of each digest, which every change of its service replaces
  private record Services(
      Object version, List<ServiceChange> changes, List<ServiceDigest> all, Totals totals) {
    static Services of(Object version, List<ServiceChange> changes, List<ServiceDigest> all) {
      int names = 0;
      Map<Kind, Integer> kinds = new HashMap<>();
      for (ServiceDigest service : all) {
        names += service.tags().size();
        service.kinds().forEach((kind, count) -> kinds.merge(kind, count, Integer::sum));
      }
      return new Services(
          version, changes, List.copyOf(all), new Totals(names, HashTables.copyOf(kinds)));
    }
  }

  /// @param names of services, with each spelling counted
  /// @param kinds the number of instances of each
  public record Totals(int names, Map<Kind, Integer> kinds) {
    /// The number of instances of the selected kinds.
    public int instances(Predicate<Kind> selected) {
      return kinds.entrySet().stream()
          .filter(kind -> selected.test(kind.getKey()))
          .mapToInt(Map.Entry::getValue)
          .sum();
    }
  }

  private record NodeCount(Object version, int count) {}

  /// @param keys sorted; each has the hash of an address, followed by a position in `names`
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record NodeAddresses(Object version, long[] keys, String[] names) {}

  /// The services that have instances, in the order of their names. They are not watched.
  public List<ServiceDigest> services(Snapshot state) {
    List<ServiceDigest> all = current(state).all();
    state.visit(all.size());
    return all;
  }

  /// The sums over all services. They are not watched.
  public Totals totals(Snapshot state) {
    return current(state).totals();
  }

  private Services current(Snapshot state) {
    Services known = services;
    Object version = state.version(CatalogTables.SERVICES);
    if (known.version() == version) {
      return known;
    }
    List<ServiceChange> before = known.changes();
    List<ServiceChange> changes = new ArrayList<>(before.size());
    List<ServiceDigest> all = new ArrayList<>(before.size());
    TreeScan<ServiceChange> rows = state.rows(CatalogTables.SERVICE_CHANGES);
    int at = 0;
    for (ServiceChange row = rows.next(); row != null; row = rows.next()) {
      while (at < before.size()
          && before.get(at) != row
          && FoldedName.ORDER.compare(before.get(at).service(), row.service()) <= 0) {
        at++;
      }
      boolean unchanged = at < before.size() && before.get(at) == row;
      ServiceDigest digest = unchanged ? known.all().get(at++) : digest(state, row.service());
      if (digest != null) {
        changes.add(row);
        all.add(digest);
      }
    }
    known = Services.of(version, changes, all);
    services = known;
    return known;
  }

  private static @Nullable ServiceDigest digest(Snapshot state, String service) {
    List<Service> instances = instancesOf(state, service);
    for (Service instance : instances) {
      state.visit(instance.tags() == null ? 0 : instance.tags().size());
    }
    return instances.isEmpty() ? null : new ServiceDigest(instances);
  }

  private static List<Service> instancesOf(Snapshot state, String service) {
    return state.all(CatalogTables.SERVICE_NAME, service, WatchSet.NONE).toList();
  }

  /// `GET /v1/catalog/services`: the names with the tags of all their instances.
  public Indexed<Map<String, SortedSet<String>>> tags(Snapshot state, WatchSet watches) {
    var _ = state.everything(CatalogTables.SERVICE_NAME, watches);
    Map<String, SortedSet<String>> tags = new TreeMap<>();
    for (ServiceDigest service : services(state)) {
      service
          .tags()
          .forEach((name, own) -> {
            state.visit(own.size());
            tags.put(name, own);
          });
    }
    return state.indexed(state.lastIndex(CatalogTables.SERVICES), tags);
  }

  /// The number of nodes. It is not watched.
  public int nodeCount(Snapshot state) {
    NodeCount known = nodeCount;
    Object version = state.version(CatalogTables.NODES);
    if (known.version() != version) {
      known = new NodeCount(version, (int) state.rows(CatalogTables.NODES).count());
      nodeCount = known;
    }
    return known.count();
  }

  /// The nodes that have this address in any of its forms, and rarely others, in the order of their
  /// names. They are not watched.
  public List<Node> nodesMaybeAt(Snapshot state, String address) {
    NodeAddresses known = nodeAddresses(state);
    int hash = AddressHash.of(address);
    int found = Arrays.binarySearch(known.keys(), key(hash, 0));
    List<Node> nodes = new ArrayList<>();
    for (int at = found < 0 ? -1 - found : found;
        at < known.keys().length && known.keys()[at] >> Integer.SIZE == hash;
        at++) {
      String name = known.names()[(int) known.keys()[at]];
      nodes.add(state.first(CatalogTables.NODE_NAME, name, WatchSet.NONE).orElseThrow());
    }
    return nodes;
  }

  private NodeAddresses nodeAddresses(Snapshot state) {
    NodeAddresses known = nodeAddresses;
    Object version = state.version(CatalogTables.NODES);
    if (known != null && known.version() == version) {
      return known;
    }
    List<Node> nodes = state.rows(CatalogTables.NODES).toList();
    long[] keys = new long[nodes.size()];
    Arrays.setAll(keys, at -> key(AddressHash.of(nodes.get(at).address()), at));
    Arrays.sort(keys);
    known = new NodeAddresses(version, keys, nodes.stream().map(Node::name).toArray(String[]::new));
    nodeAddresses = known;
    return known;
  }

  private static long key(int hash, int position) {
    return (long) hash << Integer.SIZE | position;
  }

  /// Like [#nodesMaybeAt], for instances with an address of their own, in the order of services.
  public List<Service> instancesMaybeAt(Snapshot state, String address) {
    int hash = AddressHash.of(address);
    return services(state).stream()
        .filter(service -> service.mayHaveAddress(hash))
        .flatMap(service -> instancesOf(state, service.name()).stream())
        .filter(instance -> AddressHash.of(instance.address()) == hash)
        .toList();
  }
}
