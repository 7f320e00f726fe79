package org.consulkv.state.agentless;

import java.util.Optional;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.health.KeyFailure;
import org.consulkv.state.radix.WatchSet;

/// One uninterrupted period in which a check of the virtual node is critical. Any change of its
/// status ends it: the failures before and after are not equal.
///
/// @param changeCount see [StatusHistory#count]

public record CheckFailure(String checkId, long createIndex, long changeCount) {
  /// Returns the failure that may remove the instance of a check. There is none before the first
  /// result, and none while the output says nothing about the instance.
  public static Optional<CheckFailure> of(StateView view, Check check) {
    boolean counts =
        check.status().equals(Check.CRITICAL)
            && !KeyFailure.isInconclusive(check.output())
            && view.first(AgentlessCheck.ID, check.id(), WatchSet.NONE)
                .filter(AgentlessCheck::reported)
                .isPresent();
    return counts
        ? Optional.of(
            new CheckFailure(check.id(), check.createIndex(), CheckHistory.of(view, check).count()))
        : Optional.empty();
  }
}
