package org.consulkv.state;

/// Versions of the replicated state. While a cluster is upgraded, servers of two releases apply the
/// same log and must get the same rows. A release that stores something new, or applies a command
/// differently, therefore introduces a version. The state begins with [#FIRST];
/// [Command.RaiseVersion] raises it when all servers support the next one. Until then every server
/// applies commands by the rules of the state's version, whatever its release.
///
/// Version 2 adds configuration entries, access control, the built-in certificate authority and the
/// service mesh's settings of services. Since version 2:
/// - a plain write to a locked key resets its LockIndex to 0;
/// - a registration without a node id clears the id;
/// - removing a service without checks advances the index of checks;
/// - the checks in a session's field `Checks` must exist, and absent and empty lists are kept
///   apart;
/// - the hyphens in ids of sessions and queries may be at any position;
/// - transactions can read a node by its id.
///
/// Version 3 adds the certificate authority for services and the replication of configuration
/// entries. It also adds expiring keys, the history of keys and transactions with conditions. Since
/// version 3, acquiring a lock stores its fencing number.
public final class StateVersion {
  /// The version of a new store, and of releases that do not report one.
  public static final int FIRST = 1;

  private StateVersion() {}

  /// The latest version that this release supports. A method, so that tests can run a server that
  /// supports less.
  public static int latest() {
    return 3;
  }
}
