package org.consulkv.server.engine.log;

import org.consulkv.state.RowHasher;
import org.consulkv.state.Snapshot;

/// Identifies the sequence of commands that an index refers to. A new cluster, a restore and a
/// recovery each begin another timeline, in which the same index means another state. IDs and
/// cursors that clients send back therefore contain the timeline.
///
/// Clients can forge IDs, so permissions never depend on them.
///
/// @param id equal on all servers of a cluster
/// @param isOriginal false after a restore or a recovery, when clients may know the same indexes
///   from the cluster that the state came from
public record Timeline(long id, boolean isOriginal) {
  /// @param cluster see [ClusterContext#cluster]
  public static Timeline of(String cluster, Snapshot snapshot) {
    long restoreIndex = snapshot.restoreIndex();
    return new Timeline(hash(cluster, restoreIndex), restoreIndex == 1 && !isRecovered(cluster));
  }

  static boolean isRecovered(String cluster) {
    return cluster.contains("/");
  }

  /// The id of a cluster's timeline that begins with the restore at this index.
  public static long hash(String cluster, long restoreIndex) {
    long id = restoreIndex;
    for (int i = 0; i < cluster.length(); i++) {
      id = RowHasher.mix(id, cluster.charAt(i));
    }
    return id;
  }
}
