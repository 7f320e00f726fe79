package org.consulkv.server.discovery.conflict;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.Clock;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessOutcome;
import org.consulkv.state.catalog.CatalogOutcome;
import org.consulkv.state.catalog.Service;

/// The [Replacements] that this server has written to the catalog as the leader.
///
/// Threading: thread-safe.
public final class CatalogReplacements {
  private final Replacements replacements;

  public CatalogReplacements(Clock clock) {
    replacements = Replacements.ofLeader(clock);
  }

  /// Records the replacement that a proposed registration makes, if it is applied.
  ///
  /// @param before the state for which it was proposed
  /// @return a future with the same outcome, which completes after the recording
  public CompletableFuture<Outcome> observe(
      StateView before,
      String node,
      Optional<Service> registered,
      CompletableFuture<Outcome> proposal) {
    Optional<Replacement> replacement =
        registered.flatMap(next -> Replacement.inCatalog(before, node, next));
    if (replacement.isEmpty()) {
      return proposal;
    }
    return proposal.thenApply(outcome -> {
      if (outcome.equals(CatalogOutcome.DONE) || outcome.equals(AgentlessOutcome.DONE)) {
        replacements.add(replacement.get());
      }
      return outcome;
    });
  }

  List<Replacements.Series> contested() {
    return replacements.contested();
  }
}
