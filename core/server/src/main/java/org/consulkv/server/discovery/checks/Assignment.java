package org.consulkv.server.discovery.checks;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.kv.Binding.OwnCheck;

/// A check that is stored on the servers, as the agent that probes it receives it.
///
/// @param id see [LeaderCheck#id]
/// @param type such as `http`
/// @param definition see [org.consulkv.state.kv.Binding.OwnCheck#definition]
/// @param key the name for the log; empty unless the check has a key, which the agent may list
public record Assignment(String id, String type, Bytes definition, String key) {

  /// The digest of a set of checks is the sum of theirs, and 0 for none.
  public long digest() {
    long digest = definition.hashCode();
    for (int i = 0; i < id.length(); i++) {
      digest = digest * 1_000_003 + id.charAt(i);
    }
    return digest;
  }

  /// The memory that it needs while it runs.
  public long memoryBytes() {
    return OwnCheck.probeBytes(definition);
  }

  /// Its name in the log. Names ignore case, so a key alone is not unique.
  ///
  /// @param target stands for a key that the agent may not know
  public String label(String target) {
    if (id.startsWith(AgentlessCheck.REGISTRATION_PREFIX)) {
      return id;
    }
    return key.isEmpty() ? "key-check:" + id + ":" + target : "key:" + key + " (" + id + ")";
  }

  /// Omits the definition, whose headers may have secrets.
  @Override
  public String toString() {
    return "Assignment[" + id + "]";
  }
}
