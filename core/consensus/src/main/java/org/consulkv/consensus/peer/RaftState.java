package org.consulkv.consensus.peer;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// State of a Raft server that reads depend on.
///
/// Threading: thread-safe.
public interface RaftState {
  /// The id of this server.
  String id();

  long term();

  /// Whether this server is the leader and has applied all entries of earlier terms.
  boolean leads();

  /// The id of the leader, if one is known.
  Optional<String> leader();

  /// Index of the last committed entry; it may not be applied yet.
  long commitIndex();

  /// The ids of the voters. While the configuration changes, there are two groups, and decisions
  /// need a majority of each.
  List<Set<String>> voters();
}
