package org.consulkv.node.outage;

import org.consulkv.base.text.FoldedName;
import org.consulkv.node.local.LocalState;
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
}
