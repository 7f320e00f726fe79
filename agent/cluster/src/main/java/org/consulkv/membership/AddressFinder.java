package org.consulkv.membership;

import java.util.List;
import org.consulkv.config.cluster.AutoJoinEntry;

/// Finds the agents to join for an entry of `retry_join` with `provider=` or `exec=`. An extension
/// implements it.
public interface AddressFinder {
  /// Returns at least one `host` or `host:port`. Blocks.
  ///
  /// @throws org.consulkv.environment.AgentException if there is none, with the reason
  List<String> addresses(AutoJoinEntry entry);
}
