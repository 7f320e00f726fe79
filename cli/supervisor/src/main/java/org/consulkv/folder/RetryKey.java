package org.consulkv.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.consulkv.rollout.Revision;

/// Follows the key that makes the canary try a refused version again. Its value is `VERSION` or
/// `VERSION CLUSTER`.
///
/// A retry counts only in the cluster and restore in which it was written, because a snapshot may
/// bring back one that is older than the refusals. One that names no cluster therefore counts only
/// for a reader that has seen its write.
///
/// A rollback or an import may write an old retry again. So flags other than 0 are the last index
/// whose refusals it voids, and a retry without flags does not count if it is written with files.
///
/// Threading: one thread at a time.
public final class RetryKey {

  /// The name of the key in its folder.
  public static final String NAME = "..retry";

  private String lastCluster = "";
  private long lastIndex;
  private boolean sawWrite;
  private boolean cameWithFiles;

  RetryKey() {}

  /// @param cluster empty if the server does not say
  public static byte[] value(String version, String cluster) {
    return (version + " " + cluster).strip().getBytes(UTF_8);
  }

  /// Returns the retry that counts, or [Revision#NONE].
  ///
  /// @param cluster that of the keys; empty if no server has said it, which matches any
  /// @param filesWritten the index at which a file was last written or deleted
  Revision observe(SyncedPrefix keys, String cluster, long filesWritten) {
    long index = keys.modifyIndexes().getOrDefault(NAME, 0L);
    if (index != lastIndex) {
      cameWithFiles = index == filesWritten;
    }
    sawWrite = cluster.equals(lastCluster) && (sawWrite || index != lastIndex);
    lastCluster = cluster;
    lastIndex = index;
    byte[] value = keys.values().get(NAME);
    if (value == null) {
      return Revision.NONE;
    }
    String[] words = new String(value, UTF_8).strip().split("\\s+", 2);
    boolean counts = cluster.isEmpty() || (words.length == 1 ? sawWrite : words[1].equals(cluster));
    long limit = keys.flags().getOrDefault(NAME, 0L);
    if (!counts || (limit == 0 && cameWithFiles)) {
      return Revision.NONE;
    }
    return new Revision(words[0], limit > 0 && limit < index ? limit + 1 : index);
  }
}
