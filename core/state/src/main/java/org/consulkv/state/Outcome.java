package org.consulkv.state;

import java.util.function.Consumer;

/// The result of applying a command. Each capability has a sealed interface of outcomes that
/// extends this one.
public interface Outcome {

  /// The command could not be applied and changed nothing.
  ///
  /// @param message Consul's error text, without the prefix that the endpoint adds
  record Failed(String message) implements Outcome {}

  /// The command is of a kind that this release does not know and may skip.
  record Ignored(int kind) implements Outcome {}

  /// The command is being applied in the background, where it gets its actual outcome.
  interface Pending extends Outcome {
    /// Passes the outcome to the action, on any thread, when the effect is visible and settled.
    void whenDone(Consumer<Outcome> action);
  }

  /// The state has the requested version or a later one.
  record VersionRaised() implements Outcome {}

  /// The owner of an entry has changed since the command was authorized. The command changed
  /// nothing, and has to be authorized again.
  record OwnerChanged() implements Outcome {}

  /// The command was meant for another Raft term than that of its entry, and changed nothing.
  record OtherTerm() implements Outcome {}
}
