package org.consulkv.state;

/// A change to the replicated state, as it is written to the log. Each capability has a sealed
/// interface of commands that extends this one. (This interface cannot be sealed, because they are
/// in other packages.)
///
/// A command carries facts: whatever depends on time or randomness is decided before it is
/// proposed.
public interface Command {
  /// The [StateVersion] that the state must have before this command is proposed: the one that
  /// introduced the newest feature that it uses. Versions up to that of the previous release need
  /// no mention, because no command is proposed before the state has that one.
  default int requiredVersion() {
    return StateVersion.FIRST;
  }

  /// A command of a later release that this one may skip. Applying it changes nothing.
  ///
  /// @param kind its number in the encoding
  record Ignored(int kind) implements Command {}

  /// Raises the [StateVersion], whose rules apply from the next command on. Takes an index only if
  /// it converts rows.
  record RaiseVersion(int version) implements Command {}

  /// A command of any other kind with its [Stamp].
  record Stamped(Command command, Stamp stamp) implements Command {}
}
