package org.consulkv.server.discovery.overview;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.WatchSet;

/// The number of nodes, service instances and checks, by status.
public record StatusCounts(List<Count> nodes, List<Count> services, List<Count> checks) {
  private static final JsonType<List<Count>> COUNTS =
      JsonMapping.of(Count.class)
          .field("Name")
          .field("Total")
          .field("Passing")
          .field("Warning")
          .field("Critical")
          .list();

  public static final JsonMapping<StatusCounts> JSON =
      JsonMapping.of(StatusCounts.class)
          .field("Nodes", COUNTS)
          .field("Services", COUNTS)
          .field("Checks", COUNTS);

  /// The elements with one name. An unknown status counts as passing.
  record Count(String name, int total, int passing, int warning, int critical) {
    static Count of(String name, List<String> statuses) {
      int warning = Collections.frequency(statuses, Check.WARNING);
      int critical = Collections.frequency(statuses, Check.CRITICAL);
      return new Count(
          name, statuses.size(), statuses.size() - warning - critical, warning, critical);
    }
  }

  static StatusCounts of(Snapshot view, CatalogDigests digests) {
    List<String> nodes = new ArrayList<>();
    Map<String, List<String>> services = new TreeMap<>();
    Map<String, List<String>> checks = new TreeMap<>();
    for (Node node : CatalogQueries.nodes(view, WatchSet.NONE).value()) {
      List<Check> all = CatalogQueries.nodeChecks(view, WatchSet.NONE, node.name()).value();
      for (Check check : all) {
        checks.computeIfAbsent(check.name(), _ -> new ArrayList<>()).add(check.status());
      }
      nodes.add(worst(all.stream().filter(check -> check.serviceId().isEmpty()).toList()));
    }
    for (String name : digests.tags(view, WatchSet.NONE).value().keySet()) {
      for (Health health : CatalogQueries.health(view, WatchSet.NONE, name).value()) {
        services.computeIfAbsent(name, _ -> new ArrayList<>()).add(worst(health.checks()));
      }
    }
    return new StatusCounts(List.of(Count.of("", nodes)), counts(services), counts(checks));
  }

  private static List<Count> counts(Map<String, List<String>> statuses) {
    return statuses.entrySet().stream().map(it -> Count.of(it.getKey(), it.getValue())).toList();
  }

  private static String worst(List<Check> checks) {
    String worst = Check.PASSING;
    for (Check check : checks) {
      if (check.status().equals(Check.CRITICAL)) {
        return Check.CRITICAL;
      }
      if (check.status().equals(Check.WARNING)) {
        worst = Check.WARNING;
      }
    }
    return worst;
  }
}
