package org.consulkv.state.history;

import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.consulkv.state.kv.Key;

/// Changes the history, or the keys by means of it.
public sealed interface HistoryCommand extends Command {
  /// Starts the history, changes its limits, or deletes it.
  record Configure(HistoryRetention retention, long timeMillis) implements HistoryCommand {}

  /// Drops at most `limit` changes up to and including a time.
  record Prune(long upToMillis, int limit) implements HistoryCommand {}

  /// Drops the former values of a key, also while history is disabled. The current one stays.
  record Purge(Key key) implements HistoryCommand {}

  /// Gives a key, or all keys with a prefix, the values, flags and TTLs that they had. A key that
  /// is created again gets the checks with which it was deleted; the others keep theirs.
  ///
  /// @param startsChecks whether agents run the own checks of the keys that are created again
  /// @param unchangedSince an index after which none of the keys may have changed; 0 for none
  /// @param breaksLocks whether it may take a lock from its holder; before
  ///   [StateVersion#KEPT_LOCKS_AND_TTLS], it always may
  record Rollback(
      Key key,
      boolean recurse,
      HistoryPoint point,
      boolean startsChecks,
      long unchangedSince,
      boolean breaksLocks)
      implements HistoryCommand {}
}
