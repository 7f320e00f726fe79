package org.consulkv.http.ui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.server.catalog.FailureTimes;
import org.consulkv.server.json.Json;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// `GET /v1/internal/ui/health`: all nodes, all services and the failing checks, in one pass over
/// each table.
final class HealthSummary {
  /// Longer output is cut. The endpoints of health return all of it.
  private static final int OUTPUT_CHARS = 1024;

  /// The memory of a row, and of an element of one of its sets, in references to rows of the state.
  private static final int ROW_WEIGHT = 32;

  private static final int ELEMENT_WEIGHT = 5;

  private final Map<String, NodeRow> nodes = new LinkedHashMap<>();
  private final Map<String, ServiceRow> services = new LinkedHashMap<>();
  private final List<Check> failing = new ArrayList<>();

  record Query(FailureTimes times) implements CallerView.Source {
    @Override
    public List<Resource> resources() {
      return List.of(Resource.NODE, Resource.SERVICE);
    }

    @Override
    public Indexed<Json.Content> evaluate(CallerView view, WatchSet watches) {
      var summary = new HealthSummary(view);
      return new Indexed<>(
          UiReads.index(view.snapshot(), watches), json -> summary.write(json, times));
    }
  }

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

  private HealthSummary(CallerView view) {
    Snapshot state = view.snapshot();
    Authorizer caller = view.caller();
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
          if (FailureTimes.isFailing(check) && CatalogPermissions.mayRead(caller, check)) {
            state.visit(ROW_WEIGHT);
            add(check);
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

  private void add(Check check) {
    NodeRow node = nodes.get(FoldedName.fold(check.node()));
    if (node != null) {
      node.failures
          .computeIfAbsent(FoldedName.fold(check.serviceId()), _ -> new ArrayList<>())
          .add(failing.size());
      failing.add(check);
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
    } else if (failures.stream().allMatch(at -> failing.get(at).status().equals(Check.WARNING))) {
      row.warning++;
    } else {
      row.critical++;
    }
    return (isNew ? ROW_WEIGHT : 0)
        + ELEMENT_WEIGHT * (1L + row.tags.size() - tags + failures.size());
  }

  private void write(JsonGenerator json, FailureTimes times) throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("Nodes");
    for (NodeRow node : nodes.values()) {
      writeNode(json, node);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("Services");
    for (ServiceRow service : services.values()) {
      writeService(json, service);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("Failures");
    for (Check check : failing) {
      writeFailure(json, check, times.since(check));
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void writeNode(JsonGenerator json, NodeRow row) throws IOException {
    json.writeStartObject();
    json.writeStringField("Name", row.node.name());
    json.writeStringField("Address", row.node.address());
    json.writeNumberField("Instances", row.instances);
    writePositions(
        json, "Failures", row.failures.values().stream().flatMap(List::stream).sorted().toList());
    json.writeEndObject();
  }

  private static void writeService(JsonGenerator json, ServiceRow row) throws IOException {
    json.writeStartObject();
    json.writeStringField("Name", row.name);
    json.writeArrayFieldStart("Tags");
    for (String tag : row.tags) {
      json.writeString(tag);
    }
    json.writeEndArray();
    json.writeNumberField("Passing", row.passing);
    json.writeNumberField("Warning", row.warning);
    json.writeNumberField("Critical", row.critical);
    writePositions(json, "Nodes", row.nodes);
    writePositions(json, "Failures", row.failures);
    json.writeEndObject();
  }

  private static void writeFailure(JsonGenerator json, Check check, FailureTimes.Since since)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("Node", check.node());
    json.writeStringField("CheckID", check.id());
    json.writeStringField("Name", check.name());
    json.writeStringField("Status", check.status());
    json.writeStringField("ServiceName", check.serviceName());
    json.writeStringField("Notes", Excerpts.of(check.notes(), 0, OUTPUT_CHARS));
    json.writeStringField("Output", Excerpts.of(check.output(), 0, OUTPUT_CHARS));
    json.writeStringField("Since", since.time().toString());
    json.writeBooleanField("SinceExact", since.exact());
    json.writeEndObject();
  }

  private static void writePositions(JsonGenerator json, String name, Collection<Integer> positions)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (int position : positions) {
      json.writeNumber(position);
    }
    json.writeEndArray();
  }
}
