package org.consulkv.checks.schedule;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.result.CheckStatus;

/// Watches the checks that alias checks mirror: those of a service or a node, on this agent or in
/// the catalog.
public interface AliasSource {
  /// An aliased check with its current status.
  record Aliased(String id, String name, CheckStatus status, String output) {}

  /// Reports the checks of the target now and after each change, until the watch is closed; an
  /// empty value if the service or node does not exist. A service fails with its node, so it has
  /// that node's checks too. The alias check itself is omitted. A source may report only the worst
  /// check. Calls come from any thread, one at a time, and must not block.
  ///
  /// @param check the alias check, whose token may be needed
  /// @param target with an empty node for this agent
  AliasWatch watch(
      CheckDefinition check, Probe.Alias target, Consumer<Optional<List<Aliased>>> changed);

  /// Ends the watch.
  interface AliasWatch extends AutoCloseable {
    @Override
    void close();
  }

  /// For agents without alias checks: no target exists.
  AliasSource NONE =
      (check, target, changed) -> {
        changed.accept(Optional.empty());
        return () -> {};
      };
}
