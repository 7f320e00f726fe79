package org.consulkv.node.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.node.local.LocalState;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;

/// Corrects last known answers with what this agent knows first-hand: its own services and checks.
///
/// Threading: thread-safe.
public record LocalInstances(LocalState state, String ownDatacenter) {
  /// Whether an instance is on this node.
  ///
  /// @param datacenter empty for this one
  public boolean isHere(String datacenter, String node) {
    return (datacenter.isEmpty() || FoldedName.same(datacenter, ownDatacenter))
        && FoldedName.same(node, state.node().name());
  }

  /// Whether an instance on this node was deregistered, or one of its checks fails. A check that
  /// has not run since the agent started does not count.
  ///
  /// @param onlyPassing whether a warning counts as a failure
  public boolean fails(String serviceId, boolean onlyPassing) {
    return state
        .results(serviceId)
        .map(checks ->
            checks.stream()
                .map(Check::status)
                .anyMatch(status ->
                    onlyPassing ? !status.equals(Check.PASSING) : status.equals(Check.CRITICAL)))
        .orElse(true);
  }

  /// An instance on this node with the present status of its checks; empty if it was deregistered.
  Optional<Health> current(Health instance) {
    return state
        .results(instance.service().id())
        .map(results ->
            new Health(instance.node(), instance.service(), merged(instance.checks(), results)));
  }

  /// New output alone changes nothing, so that encoded responses stay valid.
  private static List<Check> merged(List<Check> known, List<Check> results) {
    Map<String, Check> unmatched = new TreeMap<>(FoldedName.ORDER);
    results.forEach(result -> unmatched.put(result.id(), result));
    List<Check> checks = new ArrayList<>();
    for (Check check : known) {
      Check result = unmatched.remove(check.id());
      if (result != null && !result.status().equals(check.status())) {
        checks.add(check.withResult(result.status(), result.output()));
      } else if (result != null || !Check.isMaintenance(check.id())) {
        checks.add(check);
      }
    }
    unmatched.values().stream()
        .filter(added -> !added.status().equals(Check.PASSING))
        .forEach(checks::add);
    return checks;
  }
}
