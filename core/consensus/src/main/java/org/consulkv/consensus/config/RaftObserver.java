package org.consulkv.consensus.config;

/// Receives elections and replication of this server, for metrics.
///
/// Threading: called on network and Raft threads; must not block.
public interface RaftObserver {
  RaftObserver NONE =
      new RaftObserver() {
        @Override
        public void electionStarted() {}

        @Override
        public void appended(String follower, int entries, long nanos) {}
      };

  /// This server became a candidate; called once per term.
  void electionStarted();

  /// A follower answered an AppendEntries request.
  ///
  /// @param entries number of entries in the request; 0 for a heartbeat
  /// @param nanos time until the answer
  void appended(String follower, int entries, long nanos);

  /// This server processed an AppendEntries request without entries.
  default void heartbeatProcessed(long nanos) {}

  /// This server captured its state and wrote it to a snapshot file.
  default void snapshotTaken(long nanos) {}

  /// This server is about to sync entries. The sync waits for this call, so a test can simulate a
  /// slow disk.
  default void beforeSync() {}
}
