package org.consulkv.server.engine.safety;

/// The result of saving the state before it is destroyed.
public sealed interface SafetySnapshot {
  /// The state is in a file.
  ///
  /// @param file an absolute path on that server
  /// @param earlier the number of older files beside it
  record Saved(String server, String file, int earlier) implements SafetySnapshot {}

  /// No file could be saved.
  record Failed(String server, String error) implements SafetySnapshot {}

  /// There was nothing to lose.
  record Empty() implements SafetySnapshot {}

  /// This server cannot say, as after a failover, or the operation needed none.
  record Unreported() implements SafetySnapshot {}
}
