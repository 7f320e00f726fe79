package org.consulkv.server.discovery.checks;

import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;

/// The stored checks of one kind of subject, keys or instances, that the leader runs.

public interface CheckSource {
  /// Whether an [id][LeaderCheck#id] has the form of this source.
  boolean owns(String id);

  /// The TTL checks that were added or changed after an index. The cost grows with their number,
  /// and not with that of all checks.
  Stream<LeaderCheck> ttlChecks(Snapshot state, long changedAfter, WatchSet watches);

  /// The checks to probe, in a stable order.
  ///
  /// @param from the id at which to start; empty for the first
  Stream<Assignment> probes(Snapshot state, String from, WatchSet watches);

  /// One of the [#probes].
  Optional<LeaderCheck> probe(Snapshot state, String id);
}
