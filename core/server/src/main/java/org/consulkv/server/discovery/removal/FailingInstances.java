package org.consulkv.server.discovery.removal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.removal.RemovalBrake.Group;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Counts the instances that have a critical check of their own, in each service and in the whole
/// catalog. The work grows with the failures, and not with the catalog.
///
/// @param groups those that engage the brake
/// @param visited the number of rows that were read
record FailingInstances(List<Group> groups, long visited) {
  static FailingInstances of(StateView view, BrakeSettings settings) {
    Map<FoldedName, Set<NodeScopedId>> failing = new HashMap<>();
    Map<FoldedName, String> names = new HashMap<>();
    long visited = 0;
    TreeScan<Check> checks = view.all(CatalogTables.CHECK_STATUS, Check.CRITICAL, WatchSet.NONE);
    for (Check check = checks.next(); check != null; check = checks.next()) {
      visited++;
      if (!check.serviceId().isEmpty() && !check.id().startsWith(Check.SERVICE_MAINTENANCE)) {
        FoldedName service = FoldedName.of(check.serviceName());
        names.putIfAbsent(service, check.serviceName());
        failing
            .computeIfAbsent(service, _ -> new HashSet<>())
            .add(
                new NodeScopedId(
                    FoldedName.fold(check.node()), FoldedName.fold(check.serviceId())));
      }
    }

    List<Group> groups = new ArrayList<>();
    names.forEach((service, name) ->
        groups.add(
            count(
                name,
                failing.getOrDefault(service, Set.of()).size(),
                view.all(CatalogTables.SERVICE_NAME, name, WatchSet.NONE),
                settings)));
    groups.add(
        count(
            RemovalBrake.ALL,
            failing.values().stream().mapToInt(Set::size).sum(),
            view.everything(CatalogTables.SERVICE_NAME, WatchSet.NONE),
            settings));
    return new FailingInstances(
        groups.stream().filter(it -> settings.engages(it.failing(), it.total())).toList(),
        visited + groups.stream().mapToLong(Group::total).sum());
  }

  /// Stops counting as soon as the share is too small to engage the brake.
  private static Group count(
      String name, int failing, TreeScan<Service> instances, BrakeSettings settings) {
    int total = 0;
    while (settings.engages(failing, total) && instances.next() != null) {
      total++;
    }
    return new Group(name, failing, total);
  }
}
