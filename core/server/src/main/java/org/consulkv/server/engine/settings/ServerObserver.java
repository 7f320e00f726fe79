package org.consulkv.server.engine.settings;

/// Receives the infrequent operations of a server, for metrics.
///
/// Threading: called on any thread, also under locks; must not block.
@FunctionalInterface
public interface ServerObserver {
  ServerObserver NONE = _ -> () -> {};

  /// Called when an operation starts.
  ///
  /// @return to run when it has ended
  Runnable started(Operation operation);

  /// The operations that are observed.
  enum Operation {
    /// A comparison of the catalog with all members, and the resulting writes.
    RECONCILE,
    /// The write for one member.
    RECONCILE_MEMBER,
    EXPIRE_SESSION,
    /// A TTL check of a key became critical. Reported afterwards.
    EXPIRE_KEY_CHECK,
    /// A key was deleted after its `DeleteAfter`. Reported afterwards.
    DELETE_CRITICAL_KEY,
    /// Computing the permissions of a token that is not cached.
    RESOLVE_TOKEN,
    /// Restoring an uploaded snapshot. Its end is only reported if it succeeds.
    RESTORE
  }
}
