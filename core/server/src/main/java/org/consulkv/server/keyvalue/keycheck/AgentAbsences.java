package org.consulkv.server.keyvalue.keycheck;

import java.util.HashMap;
import java.util.Map;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Clock;
import org.consulkv.server.discovery.removal.OutageGrace;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;

/// The agents that cannot report the checks of keys, or have just returned. The stored result of
/// such an agent may be outdated, so it must not delete a key at the given time.
///
/// Threading: confined to the rounds of one leadership.
final class AgentAbsences {
  private final OutageGrace grace;
  private final Clock clock;

  /// Only nodes that [#countsFromNanos] was asked for while they were failed.
  private final Map<String, Absence> byNode = new HashMap<>();

  /// @param sinceNanos when the agent failed, or when it returned
  private record Absence(boolean failed, long sinceNanos) {}

  AgentAbsences(OutageGrace grace, Clock clock) {
    this.grace = grace;
    this.clock = clock;
  }

  /// Notices the agents that have returned, and forgets those that had time to report.
  void update(StateView view) {
    long nowNanos = clock.nanos();
    long periodNanos = grace.period().toNanos();
    byNode.replaceAll((node, known) ->
        known.failed() == hasFailed(view, node) ? known : new Absence(!known.failed(), nowNanos));
    byNode.values().removeIf(it -> !it.failed() && nowNanos - it.sinceNanos() >= periodNanos);
  }

  /// Returns the time from which a failure on this node counts, which may be in the future.
  ///
  /// @param sinceNanos that time if the agent was always there
  long countsFromNanos(StateView view, String node, long sinceNanos) {
    Absence absence =
        byNode.computeIfAbsent(
            FoldedName.fold(node),
            _ -> hasFailed(view, node) ? new Absence(true, clock.nanos()) : null);
    if (absence == null) {
      return sinceNanos;
    }
    long fromNanos = absence.sinceNanos() + (absence.failed() ? 0 : grace.period().toNanos());
    return fromNanos - sinceNanos > 0 ? fromNanos : sinceNanos;
  }

  static boolean hasFailed(StateView view, String node) {
    return view.first(
            CatalogTables.CHECK_ID, new NodeScopedId(node, Check.SERF_HEALTH), WatchSet.NONE)
        .filter(check -> check.status().equals(Check.CRITICAL))
        .isPresent();
  }
}
