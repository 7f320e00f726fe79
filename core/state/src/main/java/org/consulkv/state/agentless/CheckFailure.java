package org.consulkv.state.agentless;

import java.util.Optional;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.radix.WatchSet;

/// One uninterrupted period in which a check of the virtual node is critical. Any change of its
/// status ends it, and so does a registration: the failures before and after are not equal.
///
/// @param definitionIndex the [AgentlessCheck#index] of the check
/// @param changeCount see [StatusHistory#count]

public record CheckFailure(String checkId, long definitionIndex, long changeCount)
    implements Comparable<CheckFailure> {
  /// Whether the instance of a check is in maintenance mode, which suspends its removal.
  public static boolean isInMaintenance(StateView view, Check check) {
    var id = AgentlessNode.scoped(Check.SERVICE_MAINTENANCE + check.serviceId());
    return view.first(CatalogTables.CHECK_ID, id, WatchSet.NONE).isPresent();
  }

  /// Returns the failure that may remove the instance of a check. There is none before the first
  /// result, and none while the output says nothing about the instance.
  public static Optional<CheckFailure> of(StateView view, Check check) {
    if (!check.status().equals(Check.CRITICAL) || KeyFailure.isInconclusive(check.output())) {
      return Optional.empty();
    }
    return view.first(AgentlessCheck.ID, check.id(), WatchSet.NONE)
        .filter(AgentlessCheck::reported)
        .map(
            row -> new CheckFailure(check.id(), row.index(), CheckHistory.of(view, check).count()));
  }

  @Override
  public int compareTo(CheckFailure other) {
    return OrderedKey.compare(this, other);
  }
}
