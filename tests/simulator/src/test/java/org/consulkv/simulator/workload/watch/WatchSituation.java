package org.consulkv.simulator.workload.watch;

/// The rare situations of watchers.
enum WatchSituation {
  /// A request was open for the whole bound, while another part of the cluster had failed.
  WAIT_JUDGED_DURING_A_FAULT,
  /// An agent has answered without a leader, from its cache or a server's state.
  LEADERLESS_ANSWER,
  /// A stale or cached read has returned rows that had been replaced before it was sent.
  OUTDATED_ANSWER,
  /// A watcher has gone back in time where that is allowed, mostly at another agent.
  WATCHER_WENT_BACK,
  BLOCKING_QUERY_ENDED_BY_RESTORE,
  STREAM_RESUMED_AT_ANOTHER_AGENT,
  STREAM_RESUMED_WITHIN_A_GROUP,
  STREAM_RESET_BY_RESTORE,
  /// A stream of all changes could not continue, as when a server has started from a snapshot.
  STREAM_RESET_WITHOUT_RESTORE,
  /// An agent has given up a stream, because no server answered.
  STREAM_ENDED_BY_OUTAGE
}
