package org.consulkv.state.activity;

import org.consulkv.state.Command;

/// A command for the activity log or its dismissals. Most rows are effects of other commands.
public sealed interface ActivityCommand extends Command {

  /// Changes the limits, or deletes the log.
  record Configure(ActivityRetention retention) implements ActivityCommand {}

  /// Drops at most `limit` rows up to and including a time.
  record Prune(long upToMillis, int limit) implements ActivityCommand {}

  /// Adds a row for the leader and one for the voters, if they differ from the last.
  ///
  /// @param leaderlessMillis as in [Transition]
  /// @param remark added to the reason of the leader's row; may be empty
  record RecordServers(Servers servers, long leaderlessMillis, String remark)
      implements ActivityCommand {
    public RecordServers(Servers servers, long leaderlessMillis) {
      this(servers, leaderlessMillis, "");
    }
  }

  /// Adds a row for a store that is full, or has room again.
  record RecordStorage(boolean isFull, String reason) implements ActivityCommand {}

  /// Stores a [Dismissal].
  record Dismiss(Activity removal) implements ActivityCommand {}

  /// Deletes a [Dismissal], if it exists.
  record DeleteDismissal(long removalId) implements ActivityCommand {}

  /// Adds a row for an overload of a server that has ended.
  ///
  /// @param startMillis since 1970, as is `endMillis`
  record RecordOverload(String node, long startMillis, long endMillis, String summary)
      implements ActivityCommand {}
}
