package org.consulkv.server.engine.log;

import java.util.function.Supplier;
import org.consulkv.state.Snapshot;

/// Finds the [Timeline] of a state of this cluster.
///
/// @param cluster returns the identity of the cluster
public record Timelines(Supplier<String> cluster) {
  public Timeline of(Snapshot snapshot) {
    return Timeline.of(cluster.get(), snapshot);
  }
}
