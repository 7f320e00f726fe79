package org.consulkv.server.keyvalue.keycheck;

import org.consulkv.base.binary.Bytes;

/// A key's own check, as the agent that runs it receives it.
///
/// @param id see [org.consulkv.state.kv.BindingTables.BoundKey#ownId]
/// @param type `http`, `tcp` or `grpc`
/// @param definition see [org.consulkv.state.kv.Binding.OwnCheck#definition]
/// @param key the name for the log; empty unless the agent may list the key
public record Assignment(String id, String type, Bytes definition, String key) {

  /// The digest of a set of checks is the sum of theirs, and 0 for none. Ids are hashes already.
  public long digest() {
    long digest = definition.hashCode();
    for (int i = 0; i < id.length(); i++) {
      digest = digest * 1_000_003 + id.charAt(i);
    }
    return digest;
  }

  /// Omits the definition, whose headers may have secrets.
  @Override
  public String toString() {
    return "Assignment[" + id + "]";
  }
}
