package org.consulkv.consensus.storage;

import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/// The id of the one Raft group, and the directories in which Ratis keeps its files.
public final class GroupLayout {
  /// All clusters use the same group id; it names a directory below the data directory.
  public static final RaftGroupId GROUP =
      RaftGroupId.valueOf(UUID.fromString("65f3688a-bb04-3c9a-8018-6e8b66ea2f1d"));

  private GroupLayout() {}

  /// Directory of the Raft group below the configured directory.
  public static Path groupDirectory(Path directory) {
    return directory.resolve(GROUP.getUuid().toString());
  }

  /// Directory of the snapshots below that of the group.
  public static Path snapshotDirectory(Path group) {
    return group.resolve("sm");
  }
}
