package org.consulkv.server.overview;

import static org.consulkv.server.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.json.JsonTypes.INT32;
import static org.consulkv.server.json.JsonTypes.TEXT;
import static org.consulkv.server.json.JsonTypes.TEXTS;
import static org.consulkv.server.json.JsonTypes.TIME;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.text.Excerpts;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.server.catalog.StatusHistoryJson;
import org.consulkv.server.json.JsonMapping;
import org.consulkv.server.json.JsonType;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// All nodes, all services and the failing checks, in one pass over each table. Rows refer to each
/// other by their positions.
///
/// Threading: immutable after construction.
public final class HealthSummary {
  /// Longer output is cut. The endpoints of health return all of it.
  private static final int OUTPUT_CHARS = 1024;

  /// The memory of a row, and of an element of one of its sets, in references to rows of the state.
  private static final int ROW_WEIGHT = 32;

  private static final int ELEMENT_WEIGHT = 5;

  private static final JsonType<Collection<Integer>> POSITIONS = INT32.list().from(List::copyOf);

  private static final JsonMapping<NodeRow> NODE =
      JsonMapping.of(NodeRow.class)
          .computed("Name", TEXT, row -> row.node.name())
          .computed("Address", TEXT, row -> row.node.address())
          .computed("Instances", INT32, row -> row.instances)
          .computed(
              "Failures",
              POSITIONS,
              row -> row.failures.values().stream().flatMap(List::stream).sorted().toList());

  private static final JsonMapping<ServiceRow> SERVICE =
      JsonMapping.of(ServiceRow.class)
          .computed("Name", TEXT, row -> row.name)
          .computed("Tags", TEXTS, row -> List.copyOf(row.tags))
          .computed("Passing", INT32, row -> row.passing)
          .computed("Warning", INT32, row -> row.warning)
          .computed("Critical", INT32, row -> row.critical)
          .computed("Nodes", POSITIONS, row -> row.nodes)
          .computed("Failures", POSITIONS, row -> row.failures);

  private static final JsonType<String> EXCERPT =
      TEXT.from(text -> Excerpts.of(text, 0, OUTPUT_CHARS));

  private static final JsonMapping<Failure> FAILURE =
      JsonMapping.of(Failure.class)
          .field("Node", "check.node")
          .field("CheckID", "check.id")
          .field("Name", "check.name")
          .field("Status", "check.status")
          .field("ServiceName", "check.serviceName")
          .field("Notes", "check.notes", EXCERPT)
          .field("Output", "check.output", EXCERPT)
          .computed("Since", TIME, it -> StatusHistoryJson.time(it.sinceMillis()), OMIT_NULL);

  public static final JsonMapping<HealthSummary> JSON =
      JsonMapping.of(HealthSummary.class)
          .computed("Nodes", NODE.list(), it -> List.copyOf(it.nodes.values()))
          .computed("Services", SERVICE.list(), it -> List.copyOf(it.services.values()))
          .computed("Failures", FAILURE.list(), it -> it.failing);

  private final Map<String, NodeRow> nodes = new LinkedHashMap<>();
  private final Map<String, ServiceRow> services = new LinkedHashMap<>();
  private final List<Failure> failing = new ArrayList<>();

  private record Failure(Check check, long sinceMillis) {}

  private static final class NodeRow {
    final Node node;
    final int position;

    /// Positions of failing checks by the id of their service; those of the node have the empty id.
    final Map<String, List<Integer>> failures = new HashMap<>();

    int instances;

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
    int passing;
    int warning;
    int critical;

    ServiceRow(String name) {
      this.name = name;
    }
  }

  HealthSummary(Snapshot state, Authorizer caller) {
    state
        .everything(CatalogTables.NODE_NAME, WatchSet.NONE)
        .forEach(node -> {
          if (CatalogPermissions.mayRead(caller, node)) {
            state.visit(ROW_WEIGHT);
            nodes.put(FoldedName.fold(node.name()), new NodeRow(node, nodes.size()));
          }
        });
    state
        .everything(CatalogTables.CHECK_ID, WatchSet.NONE)
        .forEach(check -> {
          if (!check.status().equals(Check.PASSING) && CatalogPermissions.mayRead(caller, check)) {
            state.visit(ROW_WEIGHT);
            add(check, CheckHistory.of(state, check).sinceMillis());
          }
        });
    state
        .everything(CatalogTables.SERVICE_NAME, WatchSet.NONE)
        .forEach(service -> {
          if (CatalogPermissions.mayRead(caller, service)) {
            state.visit(add(service));
          }
        });
  }

  private void add(Check check, long sinceMillis) {
    NodeRow node = nodes.get(FoldedName.fold(check.node()));
    if (node != null) {
      node.failures
          .computeIfAbsent(FoldedName.fold(check.serviceId()), _ -> new ArrayList<>())
          .add(failing.size());
      failing.add(new Failure(check, sinceMillis));
    }
  }

  /// Returns the weight of what it has added.
  private long add(Service instance) {
    NodeRow node = nodes.get(FoldedName.fold(instance.node()));
    if (node == null) {
      return 0; // the caller may not read the node
    }
    node.instances++;
    ServiceRow row =
        services.computeIfAbsent(
            FoldedName.fold(instance.name()), _ -> new ServiceRow(instance.name()));
    boolean isNew = row.nodes.isEmpty();
    int tags = row.tags.size();
    row.nodes.add(node.position);
    if (instance.tags() != null) {
      row.tags.addAll(instance.tags());
    }
    List<Integer> failures = new ArrayList<>(node.failuresOf(""));
    failures.addAll(node.failuresOf(instance.id()));
    row.failures.addAll(failures);
    if (failures.isEmpty()) {
      row.passing++;
    } else if (failures.stream()
        .allMatch(at -> failing.get(at).check().status().equals(Check.WARNING))) {
      row.warning++;
    } else {
      row.critical++;
    }
    return (isNew ? ROW_WEIGHT : 0)
        + ELEMENT_WEIGHT * (1L + row.tags.size() - tags + failures.size());
  }
}
