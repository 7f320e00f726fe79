package org.consulkv.state;

/// Versions of the replicated state. While a cluster is upgraded, servers of two releases apply the
/// same log and must get the same rows. A release that stores something new, or applies a command
/// differently, therefore introduces a version. The state begins with [#FIRST];
/// [Command.RaiseVersion] raises it when all servers support the next one. Until then every server
/// applies commands by the rules of [StateView#version], whatever its release.
///
/// Tests of upgrades replace the two methods to get a later release.
public final class StateVersion {
  /// The version of a new store.
  public static final int FIRST = 1;

  private StateVersion() {}

  /// The latest version that this release supports.
  public static int latest() {
    return FIRST;
  }

  /// The version that the state must have before a command is proposed: the one that introduced its
  /// kind, or the newest field that it uses. The command may be wrapped in an `AuthorizedCommand`.
  public static int requiredBy(Command command) {
    return FIRST;
  }
}
