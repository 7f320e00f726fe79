package org.consulkv.state;

/// Versions of the replicated state. While a cluster is upgraded, servers of two releases apply the
/// same log and must get the same rows. A release that stores something new, or applies a command
/// differently, therefore introduces a version. An empty store has [#FIRST]; [Command.RaiseVersion]
/// raises it to one that all servers support (ADR 0212). Every server applies commands by the rules
/// of [StateView#version], whatever its release.
public final class StateVersion {
  /// The version of a new store.
  public static final int FIRST = 1;

  /// Checks of keys can take their target from the value, and belong to the servers. Since 1.1.0.
  public static final int KEY_PROBES = 2;

  /// Services can register with the cluster instead of an agent. Since 2.1.0.
  public static final int AGENTLESS = 3;

  /// Applying commands adds rows to the activity log. Since 2.1.0.
  public static final int ACTIVITY = 3;

  /// The history stores the name of a change's token, and the message of any write. Since 2.1.0.
  public static final int CHANGE_NOTES = 3;

  /// A rollback restarts a key's TTL check whatever the caller may do to nodes. Since 2.1.0.
  public static final int RESTORED_TTL_CHECKS = 3;

  /// A secondary datacenter uses replicated data only after a complete round. Since 2.1.0.
  public static final int REPLICATION_MARKERS = 3;

  /// The virtual node can be removed while it is empty, and a session creates it. Since 2.2.0.
  public static final int REMOVABLE_VIRTUAL_NODE = 4;

  /// Maintenance mode stops a removal of an agentless instance that the leader has already
  /// proposed. Since 2.2.0.
  public static final int MAINTENANCE_STOPS_REMOVAL = 4;

  /// A full activity log drops the rows of the names that take most of it. Since 2.2.0.
  public static final int FAIR_ACTIVITY = 4;

  /// A new or recovered cluster does not repeat the ids of another one's activity log. Since 2.2.0.
  public static final int UNIQUE_ACTIVITY_IDS = 4;

  /// The activity log has a row for a key that is deleted because of a check that it only depends
  /// on. Since 2.2.0.
  public static final int DEPENDENT_KEY_ACTIVITY = 4;

  /// The maintenance mode of a restart for a change of configuration does not excuse the check of
  /// the supervising process. Since 2.2.0.
  public static final int RESTART_MAINTENANCE = 4;

  /// The index jumps after a recovery, and the activity row of a restore names the index at which
  /// its snapshot was saved. Since 2.3.0.
  public static final int INDEX_JUMPS = 5;

  /// A sync keeps TTLs. A sync, a rollback and a transaction can refuse to end a lock. Since 2.3.0.
  public static final int KEPT_LOCKS_AND_TTLS = 5;

  /// An agentless instance stores the hosts that have registered it, and keeps its address while it
  /// passes. Since 2.3.0.
  public static final int AGENTLESS_CLAIMS = 5;

  /// An edit of a token, role or policy that grants the same keeps the index of its last change of
  /// access. Since 2.3.0.
  public static final int ACCESS_INDEXES = 5;

  /// Dismissed outages have a table. Since 2.3.0.
  public static final int DISMISSALS = 5;

  /// The activity log has rows for what a restore changes. Since 2.3.0.
  public static final int RESTORED_STATUSES = 5;

  /// The activity log shows that a check was still starting when it was removed. Since 2.3.0.
  public static final int REMOVED_STARTS = 5;

  /// The type of its check marks the maintenance mode of a restart for a change. Since 2.3.0.
  public static final int RESTART_TYPE = 5;

  /// The row of a key that is deleted because of a check that it depends on is a failure. Since
  /// 2.3.0.
  public static final int DEPENDENT_KEY_FAILURES = 5;

  /// The activity log has a row for a refused configuration. Since 2.3.0.
  public static final int REFUSAL_ACTIVITY = 5;

  /// The history and rollbacks leave out the keys of shared watches. Since 2.3.0.
  public static final int UNRECORDED_WATCH_KEYS = 5;

  /// A restore or a recovery raises fencing tokens by an offset, and keeps indexes small. Since
  /// 3.0.0.
  public static final int FENCE_OFFSET = 6;

  /// The state has a secret for the versions that instances publish. Since 3.0.0.
  public static final int ROLLOUT_SECRET = 6;

  /// The history marks the keys that end with their session, and a rollback skips them. Since
  /// 3.0.0.
  public static final int EPHEMERAL_KEYS = 6;

  /// All servers keep the file of a restore on disk, and share equal keys between both states. It
  /// changes only what the leader accepts. Since 3.0.0.
  public static final int SPOOLED_RESTORES = 6;

  /// Sessions can be self-fencing, a holder can report that it has stopped, and an acquisition can
  /// keep the value. Since 3.0.0.
  public static final int FAIR_LOCKS = 6;

  /// The row of a refused configuration has the key at fault, if that is known. Since 3.0.0.
  public static final int REFUSED_KEYS = 6;

  /// A sync can set TTLs, and require that its source is unchanged. Since 3.0.0.
  public static final int COPIES = 6;

  /// The latest version of the previous release, which is the oldest that can run in one cluster
  /// with this one. It is assumed for a server that has not announced its own. Earlier versions
  /// only load: their logs are replayed, and the leader raises them to this one.
  public static final int OF_PREVIOUS_RELEASE = 5;

  private StateVersion() {}

  /// The latest version that this release supports. Version 6 is that of 3.0.0.
  public static int latest() {
    return 6;
  }
}
