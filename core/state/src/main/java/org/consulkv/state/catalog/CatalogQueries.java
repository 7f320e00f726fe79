package org.consulkv.state.catalog;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Invariant;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.CatalogTables.ServiceChange;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Queries on the catalog and on health. Names are compared without case.
public final class CatalogQueries {
  private static final int MIN_ID_PREFIX = 8;
  private static final int MAX_COPIED_CHECKS = 8;

  private CatalogQueries() {}

  /// A node with its services, in the order of their ids.
  public record NodeServices(Node node, List<Service> services) {}

  /// A service instance with its node.
  public record Instance(Node node, Service service) {}

  /// A service instance with its node and the checks of both; those of the node come first.
  public record Health(Node node, Service service, List<Check> checks) {}

  /// Whether an agent runs or ran on the node: agents register a network segment and have the check
  /// `serfHealth`. Other nodes are managed by the clients that registered them.
  public static boolean isAgent(StateView view, Node node) {
    var health = new NodeScopedId(node.name(), Check.SERF_HEALTH);
    return (node.meta() != null && node.meta().containsKey("consul-network-segment"))
        || view.first(CatalogTables.CHECK_ID, health, WatchSet.NONE).isPresent();
  }

  /// The node with this name. A node that does not exist has the index of all nodes, so that its
  /// removal ends a wait.
  public static Indexed<Optional<NodeServices>> node(
      StateView view, WatchSet watches, String name) {
    return withServices(view, watches, view.first(CatalogTables.NODE_NAME, name, watches));
  }

  /// `GET /v1/catalog/node/:node`. The result may have another name than the one that was asked
  /// for, so permissions must be checked for the result.
  public static Indexed<Optional<NodeServices>> nodeByNameOrId(
      StateView view, WatchSet watches, String text) {
    return withServices(
        view,
        watches,
        view.first(CatalogTables.NODE_NAME, text, watches).or(() -> nodeById(view, watches, text)));
  }

  private static Indexed<Optional<NodeServices>> withServices(
      StateView view, WatchSet watches, Optional<Node> node) {
    if (node.isEmpty()) {
      return view.indexed(view.lastIndex(CatalogTables.NODES), Optional.empty());
    }
    List<Service> services =
        view.prefix(CatalogTables.SERVICE_ID, Index.nameKey(node.get().name()), watches).toList();
    return view.indexed(
        nodesAndServicesIndex(view), Optional.of(new NodeServices(node.get(), services)));
  }

  /// The node whose id starts with this text, if there is exactly one. `consul catalog nodes` shows
  /// ids in this short form.
  public static Optional<Node> nodeById(StateView view, WatchSet watches, String start) {
    if (start.length() < MIN_ID_PREFIX) {
      return Optional.empty();
    }

    List<Node> found =
        view.prefix(CatalogTables.NODE_ID, Index.namePrefix(start), watches).toList();
    return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
  }

  /// `GET /v1/catalog/nodes`, in the order of their names.
  public static Indexed<List<Node>> nodes(StateView view, WatchSet watches) {
    return view.indexed(
        view.lastIndex(CatalogTables.NODES),
        view.everything(CatalogTables.NODE_NAME, watches).toList());
  }

  /// `GET /v1/catalog/service/:name`, in the order of nodes and ids.
  public static Indexed<List<Instance>> serviceNodes(
      StateView view, WatchSet watches, String name) {
    long index = serviceIndex(view, watches, name);
    List<Instance> instances = new ArrayList<>();
    TreeScan<Service> services = view.all(CatalogTables.SERVICE_NAME, name, WatchSet.NONE);
    for (Service service = services.next(); service != null; service = services.next()) {
      instances.add(new Instance(nodeOf(view, service), service));
    }
    return view.indexed(index, instances);
  }

  /// Whether [#serviceNodes] finds an instance, with the same index.
  public static Indexed<Boolean> serviceExists(StateView view, WatchSet watches, String name) {
    return view.indexed(
        serviceIndex(view, watches, name),
        view.all(CatalogTables.SERVICE_NAME, name, WatchSet.NONE).next() != null);
  }

  /// `GET /v1/health/service/:name`, in the order of nodes and ids.
  public static Indexed<List<Health>> health(StateView view, WatchSet watches, String name) {
    long index = serviceIndex(view, watches, name);
    TreeScan<Service> services = view.all(CatalogTables.SERVICE_NAME, name, WatchSet.NONE);
    return view.indexed(index, healthOf(view, services.toList()));
  }

  /// The instances on a node share the list of its checks: copies would multiply both numbers.
  ///
  /// @param services in the order of their nodes
  @SuppressWarnings("ReferenceEquality") // the same row
  private static List<Health> healthOf(StateView view, List<Service> services) {
    List<Health> instances = new ArrayList<>(services.size());
    Node previous = null;
    List<Check> ofNode = List.of();
    for (Service service : services) {
      Node node = nodeOf(view, service);
      if (node == previous) {
        view.visit(ofNode.size());
      } else {
        ofNode = checksOf(view, service.node(), "").toList();
        previous = node;
      }
      List<Check> own = checksOf(view, service.node(), service.id()).toList();
      instances.add(new Health(node, service, joined(ofNode, own)));
    }
    return instances;
  }

  private static List<Check> joined(List<Check> first, List<Check> second) {
    if (first.size() > MAX_COPIED_CHECKS) {
      return new JoinedChecks(first, second);
    }
    second.addAll(0, first);
    return second;
  }

  private static final class JoinedChecks extends AbstractList<Check> implements RandomAccess {
    private final List<Check> first;
    private final List<Check> second;

    JoinedChecks(List<Check> first, List<Check> second) {
      this.first = first;
      this.second = second;
    }

    @Override
    public Check get(int position) {
      return position < first.size() ? first.get(position) : second.get(position - first.size());
    }

    @Override
    public int size() {
      return first.size() + second.size();
    }
  }

  /// The proxies and mesh-native instances of a service, in the order of nodes and ids. The index
  /// advances with every change to any service: otherwise it could decrease when one of several
  /// proxies is removed.
  public static Indexed<List<Health>> connectHealth(StateView view, WatchSet watches, String name) {
    List<Service> services = view.all(CatalogTables.SERVICE_CONNECT, name, watches).toList();
    long index = view.lastIndex(CatalogTables.SERVICES);
    for (String one : services.stream().map(Service::name).distinct().toList()) {
      index = Math.max(index, serviceIndex(view, watches, one));
    }
    return view.indexed(index, healthOf(view, services));
  }

  /// Like [#connectHealth], without checks. As in Consul, the index is that of the first instance's
  /// service.
  public static Indexed<List<Instance>> connectNodes(
      StateView view, WatchSet watches, String name) {
    List<Service> services = view.all(CatalogTables.SERVICE_CONNECT, name, watches).toList();
    long index =
        services.isEmpty()
            ? view.lastIndex(CatalogTables.SERVICES)
            : serviceIndex(view, watches, services.getFirst().name());
    return view.indexed(
        index,
        services.stream().map(service -> new Instance(nodeOf(view, service), service)).toList());
  }

  /// `GET /v1/health/node/:node`, in the order of their ids.
  public static Indexed<List<Check>> nodeChecks(StateView view, WatchSet watches, String node) {
    return checks(view, view.prefix(CatalogTables.CHECK_ID, Index.nameKey(node), watches));
  }

  /// `GET /v1/health/checks/:service`, in the order of nodes and ids.
  public static Indexed<List<Check>> serviceChecks(
      StateView view, WatchSet watches, String service) {
    return checks(view, view.all(CatalogTables.CHECK_SERVICE, service, watches));
  }

  /// `GET /v1/health/state/:state`, in the order of nodes and ids.
  ///
  /// @param state a status; empty for any
  public static Indexed<List<Check>> checksInState(
      StateView view, WatchSet watches, Optional<String> state) {
    return checks(
        view,
        state.isPresent()
            ? view.all(CatalogTables.CHECK_STATUS, state.get(), watches)
            : view.everything(CatalogTables.CHECK_ID, watches));
  }

  /// The checks that are not in the state `passing`, in the order of their statuses. They are not
  /// watched.
  public static List<Check> failingChecks(StateView view) {
    List<Check> failing = new ArrayList<>();
    TreeScan<Check> checks = view.everything(CatalogTables.CHECK_STATUS, WatchSet.NONE);
    for (Check check = checks.next(); check != null; check = checks.next()) {
      if (FoldedName.same(check.status(), Check.PASSING)) {
        checks.skipTo(Index.afterName(Check.PASSING));
      } else {
        failing.add(check);
      }
    }
    return failing;
  }

  private static Indexed<List<Check>> checks(StateView view, TreeScan<Check> checks) {
    return view.indexed(view.lastIndex(CatalogTables.CHECKS), checks.toList());
  }

  private static TreeScan<Check> checksOf(StateView view, String node, String serviceId) {
    return view.all(
        CatalogTables.CHECK_NODE_SERVICE, new NodeScopedId(node, serviceId), WatchSet.NONE);
  }

  public static Optional<Node> nodeOf(StateView view, Check check) {
    return view.first(CatalogTables.NODE_NAME, check.node(), WatchSet.NONE);
  }

  private static Node nodeOf(StateView view, Service service) {
    return view.first(CatalogTables.NODE_NAME, service.node(), WatchSet.NONE)
        .orElseThrow(() -> new Invariant.Broken("service " + service.id() + " has no node"));
  }

  /// The index of a service. Every change that readers of a service can see replaces its
  /// `ServiceChange` row, so this row is the only watch point. If the service has no instances, its
  /// index is that at which any service last lost its last instance.
  public static long serviceIndex(StateView view, WatchSet watches, String name) {
    Optional<ServiceChange> change = view.first(CatalogTables.CHANGE_SERVICE, name, watches);
    if (change.isEmpty()) {
      change =
          view.first(
              CatalogTables.CHANGE_SERVICE, CatalogTables.LAST_INSTANCE_REMOVED, WatchSet.NONE);
    }
    return change.map(ServiceChange::index).orElseGet(() -> nodesAndServicesIndex(view));
  }

  /// Returns an object that is replaced whenever the result of [#health] or [#serviceNodes] can
  /// change; null while the service has no instances.
  public static @Nullable Object serviceVersion(StateView view, String name) {
    return view.first(CatalogTables.CHANGE_SERVICE, name, WatchSet.NONE).orElse(null);
  }

  private static long nodesAndServicesIndex(StateView view) {
    return Math.max(view.lastIndex(CatalogTables.NODES), view.lastIndex(CatalogTables.SERVICES));
  }
}
