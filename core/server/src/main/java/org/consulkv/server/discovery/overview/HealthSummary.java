package org.consulkv.server.discovery.overview;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TEXTS;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.Excerpts;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.discovery.catalog.StatusHistoryJson;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.catalog.ServiceDigest;
import org.consulkv.state.radix.WatchSet;

/// All nodes, all services and the failing checks, in one pass over each table. Rows refer to each
/// other by their positions.
///
/// A brief summary lists only the nodes with failing checks. It takes the numbers of instances from
/// [ServiceDigest]s, and visits only instances that fail, are proxies or have some. For a caller
/// that may not read all nodes it has to visit all. On a listed node it visits all instances,
/// because checks of the node affect them, but on the virtual node only those that fail.
///
/// A sidecar is a proxy on the node of the instance that it serves. It has no row of its own, and
/// its checks count for that instance. Any other proxy is a service like the others.
///
/// Threading: immutable after construction.
public final class HealthSummary {
  /// Longer output loses its middle. The endpoints of health return all of it.
  private static final int OUTPUT_CHARS = 1024;

  /// The memory of a row, and of an element of one of its sets, in references to rows of the state.
  private static final int ROW_WEIGHT = 32;

  private static final int ELEMENT_WEIGHT = 5;

  private static final JsonType<Collection<Integer>> POSITIONS = INT32.list().from(List::copyOf);

  private static final JsonMapping<Instances> INSTANCES =
      JsonMapping.of(Instances.class)
          .computed("Passing", INT32, it -> it.passing)
          .computed("Warning", INT32, it -> it.warning)
          .computed("Critical", INT32, it -> it.critical)
          .computed("Maintenance", INT32, it -> it.maintenance);

  private static final JsonMapping<NodeRow> NODE =
      JsonMapping.of(NodeRow.class)
          .computed("Name", TEXT, row -> row.node.name())
          .computed("Address", TEXT, row -> row.node.address())
          .computed("Instances", INSTANCES, row -> row.instances)
          .computed(
              "Failures",
              POSITIONS,
              row -> row.failures.values().stream().flatMap(List::stream).sorted().toList());

  private static final JsonMapping<ServiceRow> SERVICE =
      JsonMapping.of(ServiceRow.class)
          .computed("Name", TEXT, row -> row.name)
          .computed("Tags", TEXTS, row -> List.copyOf(row.tags))
          .computed("Instances", INSTANCES, row -> row.instances)
          .computed(
              "Sidecars",
              TEXTS,
              row -> row.sidecars.isEmpty() ? null : List.copyOf(row.sidecars),
              OMIT_NULL)
          .computed("Nodes", POSITIONS, row -> row.nodes)
          .computed("Failures", POSITIONS, row -> row.failures);

  private static final JsonType<String> EXCERPT =
      TEXT.from(text -> Excerpts.ends(text, OUTPUT_CHARS));

  private static final JsonMapping<Failure> FAILURE =
      JsonMapping.of(Failure.class)
          .field("Node", "check.node")
          .field("CheckID", "check.id")
          .field("Name", "check.name")
          .field("Status", "check.status")
          .field("ServiceName", "check.serviceName")
          .field("ServiceID", "check.serviceId")
          .field("Notes", "check.notes", EXCERPT)
          .field("Output", "check.output", EXCERPT)
          .computed(
              "OutputShortened",
              FLAG,
              it -> it.check().output().length() > OUTPUT_CHARS,
              OMIT_EMPTY)
          .computed("Since", TIME, it -> StatusHistoryJson.time(it.sinceMillis()), OMIT_NULL);

  public static final JsonMapping<HealthSummary> JSON =
      JsonMapping.of(HealthSummary.class)
          .computed("Nodes", NODE.list(), it -> List.copyOf(it.nodes.values()))
          .computed("NodeCount", INT32, it -> it.nodeCount)
          .computed("HasVirtualNode", FLAG, it -> it.hasVirtualNode, OMIT_EMPTY)
          .computed("Services", SERVICE.list(), it -> List.copyOf(it.services.values()))
          .computed("Failures", FAILURE.list(), it -> it.failing);

  private final Map<String, NodeRow> nodes = new LinkedHashMap<>();
  private final Map<String, ServiceRow> services = new LinkedHashMap<>();
  private final List<Failure> failing = new ArrayList<>();
  private final Authorizer caller;
  private final int nodeCount;

  /// Whether [#nodeCount] includes the virtual node.
  private final boolean hasVirtualNode;

  private record Failure(Check check, long sinceMillis) {}

  /// Numbers of instances. One in maintenance mode counts only as such, whatever its other checks.
  private static final class Instances {
    int passing;
    int warning;
    int critical;
    int maintenance;

    void add(List<Check> failures) {
      if (failures.isEmpty()) {
        passing++;
      } else if (failures.stream().anyMatch(Instances::isMaintenance)) {
        maintenance++;
      } else if (failures.stream().allMatch(check -> check.status().equals(Check.WARNING))) {
        warning++;
      } else {
        critical++;
      }
    }

    private static boolean isMaintenance(Check check) {
      String id = FoldedName.fold(check.id());
      return id.equals(Check.NODE_MAINTENANCE) || id.startsWith(Check.SERVICE_MAINTENANCE);
    }
  }

  /// The instances that a proxy serves, with folded names.
  ///
  /// @param id empty for all instances of the service on the node
  private record Destination(String node, String service, String id)
      implements Comparable<Destination> {
    static Destination of(String node, String service, String id) {
      return new Destination(FoldedName.fold(node), FoldedName.fold(service), FoldedName.fold(id));
    }

    @Override
    public int compareTo(Destination other) {
      return OrderedKey.compare(this, other);
    }
  }

  private static final class NodeRow {
    final Node node;
    final int position;

    /// Positions of failing checks by the id of their service; those of the node have the empty id.
    final Map<String, List<Integer>> failures = new HashMap<>();

    final Instances instances = new Instances();

    NodeRow(Node node, int position) {
      this.node = node;
      this.position = position;
    }

    List<Integer> failuresOf(String serviceId) {
      return failures.getOrDefault(FoldedName.fold(serviceId), List.of());
    }
  }

  private static final class ServiceRow {
    final String name;
    final Set<String> tags = new TreeSet<>();
    final Set<Integer> nodes = new TreeSet<>();
    final Set<Integer> failures = new TreeSet<>();
    final Set<String> sidecars = new TreeSet<>();
    final Instances instances = new Instances();

    ServiceRow(String name) {
      this.name = name;
    }
  }

  HealthSummary(Snapshot state, Authorizer caller, CatalogDigests digests, boolean brief) {
    this.caller = caller;
    hasVirtualNode =
        AgentlessNode.of(state).isPresent()
            && caller.allows(Resource.NODE, Access.READ, AgentlessNode.NAME);
    boolean seesAllNodes = caller.allows(Resource.NODE, Access.READ);
    if (brief) {
      addFailingNodes(state);
      nodeCount = seesAllNodes ? digests.nodeCount(state) : readableNodes(state).size();
    } else {
      readableNodes(state).forEach(node -> add(state, node));
      state.rows(CatalogTables.CHECKS).forEach(check -> addIfFailing(state, check));
      nodeCount = nodes.size();
    }
    if (brief && seesAllNodes) {
      addFromDigests(state, digests.services(state));
    } else {
      addServices(state, state.everything(CatalogTables.SERVICE_NAME, WatchSet.NONE).toList());
    }
  }

  private List<Node> readableNodes(Snapshot state) {
    return ResultFilter.readable(
        caller, state.rows(CatalogTables.NODES).toList(), CatalogPermissions::mayRead);
  }

  private void add(Snapshot state, Node node) {
    state.visit(ROW_WEIGHT);
    nodes.put(FoldedName.fold(node.name()), new NodeRow(node, nodes.size()));
  }

  private void addFailingNodes(Snapshot state) {
    List<Check> checks = CatalogQueries.failingChecks(state);
    checks.sort(
        Comparator.comparing(Check::node, FoldedName.ORDER)
            .thenComparing(Check::id, FoldedName.ORDER));
    for (Check check : checks) {
      if (CatalogPermissions.mayRead(caller, check)
          && !nodes.containsKey(FoldedName.fold(check.node()))) {
        add(state, CatalogQueries.nodeOf(state, check).orElseThrow());
      }
      addIfFailing(state, check);
    }
  }

  private void addIfFailing(Snapshot state, Check check) {
    if (!check.status().equals(Check.PASSING) && CatalogPermissions.mayRead(caller, check)) {
      state.visit(ROW_WEIGHT);
      add(check, CheckHistory.of(state, check).sinceMillis());
    }
  }

  /// Counts the instances of each service as passing, and corrects that for the listed nodes.
  private void addFromDigests(Snapshot state, List<ServiceDigest> all) {
    Set<String> proxied = new HashSet<>();
    all.forEach(service -> proxied.addAll(service.destinations()));
    List<Service> ofMesh = new ArrayList<>();
    NodeRow virtual = AgentlessNode.of(state).isPresent() ? nodes.get(AgentlessNode.NAME) : null;
    for (ServiceDigest service : all) {
      String name = FoldedName.fold(service.name());
      if (proxied.contains(name) || !service.destinations().isEmpty()) {
        state.all(CatalogTables.SERVICE_NAME, name, WatchSet.NONE).forEach(ofMesh::add);
      } else if (caller.allows(Resource.SERVICE, Access.READ, name)) {
        var row = new ServiceRow(service.name());
        service.tags().values().forEach(row.tags::addAll);
        row.instances.passing = service.instances();
        services.put(name, row);
        if (virtual != null && service.agentless() > 0) {
          row.nodes.add(virtual.position);
          virtual.instances.passing += service.agentless();
        }
        state.visit(ROW_WEIGHT + (long) ELEMENT_WEIGHT * row.tags.size());
      }
    }
    for (NodeRow node : nodes.values()) {
      boolean isVirtual = node.equals(virtual);
      for (Service instance : isVirtual ? failingOn(state, node) : allOn(state, node)) {
        ServiceRow row = services.get(FoldedName.fold(instance.name()));
        if (row != null) {
          row.instances.passing--;
          node.instances.passing -= isVirtual ? 1 : 0;
          state.visit(add(instance, List.of()));
        }
      }
    }
    addServices(state, ofMesh);
  }

  private static List<Service> allOn(Snapshot state, NodeRow row) {
    return state
        .prefix(CatalogTables.SERVICE_ID, Index.nameKey(row.node.name()), WatchSet.NONE)
        .toList();
  }

  private static List<Service> failingOn(Snapshot state, NodeRow row) {
    return row.failures.keySet().stream()
        .map(id -> new CatalogTables.NodeScopedId(row.node.name(), id))
        .flatMap(id -> state.first(CatalogTables.SERVICE_ID, id, WatchSet.NONE).stream())
        .toList();
  }

  private void addServices(Snapshot state, List<Service> all) {
    List<Service> instances = new ArrayList<>();
    Map<Destination, List<Service>> proxies = new LinkedHashMap<>();
    all.forEach(service -> {
      if (!CatalogPermissions.mayRead(caller, service)) {
        return;
      }
      if (service.kind().equals(Service.PROXY)) {
        state.visit(ROW_WEIGHT);
        Proxy proxy = service.mesh().proxy();
        var destination =
            Destination.of(
                service.node(), proxy.destinationServiceName(), proxy.destinationServiceId());
        proxies.computeIfAbsent(destination, _ -> new ArrayList<>()).add(service);
      } else {
        instances.add(service);
      }
    });
    Set<Destination> found = new HashSet<>();
    for (Service instance : instances) {
      List<Service> sidecars = new ArrayList<>();
      for (String id : proxies.isEmpty() ? List.<String>of() : List.of(instance.id(), "")) {
        var destination = Destination.of(instance.node(), instance.name(), id);
        if (proxies.containsKey(destination)) {
          found.add(destination);
          sidecars.addAll(proxies.get(destination));
        }
      }
      state.visit(sidecars.size() + add(instance, sidecars));
    }
    proxies.keySet().removeAll(found);
    proxies.values().forEach(others -> others.forEach(proxy -> state.visit(add(proxy, List.of()))));
  }

  private void add(Check check, long sinceMillis) {
    NodeRow node = nodes.get(FoldedName.fold(check.node()));
    if (node != null) {
      node.failures
          .computeIfAbsent(FoldedName.fold(check.serviceId()), _ -> new ArrayList<>())
          .add(failing.size());
      failing.add(new Failure(check.withoutSecrets(), sinceMillis));
    }
  }

  /// Returns the weight of what it has added.
  private long add(Service instance, List<Service> sidecars) {
    if (!CatalogPermissions.mayReadNode(caller, instance.node())) {
      return 0;
    }
    int rows = services.size();
    ServiceRow row =
        services.computeIfAbsent(
            FoldedName.fold(instance.name()), _ -> new ServiceRow(instance.name()));
    int tags = row.tags.size();
    if (instance.tags() != null) {
      row.tags.addAll(instance.tags());
    }
    sidecars.forEach(sidecar -> row.sidecars.add(sidecar.name()));
    long weight =
        (long) ROW_WEIGHT * (services.size() - rows)
            + ELEMENT_WEIGHT * (1L + row.tags.size() - tags);
    NodeRow node = nodes.get(FoldedName.fold(instance.node()));
    if (node == null) {
      row.instances.passing++; // a brief summary lists all nodes with failures
      return weight;
    }
    row.nodes.add(node.position);
    List<Integer> failures = new ArrayList<>(node.failuresOf(""));
    failures.addAll(node.failuresOf(instance.id()));
    for (Service sidecar : sidecars) {
      failures.addAll(node.failuresOf(sidecar.id()));
    }
    row.failures.addAll(failures);
    List<Check> checks =
        failures.isEmpty()
            ? List.of()
            : failures.stream().map(at -> failing.get(at).check()).toList();
    row.instances.add(checks);
    node.instances.add(checks);
    return weight + (long) ELEMENT_WEIGHT * failures.size();
  }
}
