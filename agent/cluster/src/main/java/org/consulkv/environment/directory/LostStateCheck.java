package org.consulkv.environment.directory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.consensus.storage.LogRecovery;
import org.consulkv.environment.AgentException;

/// Refuses to start a server with an empty store if the data directory contains, or should contain,
/// the state of a server.
///
/// Old data is not moved aside, because an upgrade script would not notice that the cluster is
/// empty.
public final class LostStateCheck {
  /// Where HashiCorp Consul keeps its log and its snapshots.
  private static final List<String> OF_CONSUL = List.of("raft.db", "wal", "snapshots");

  private LostStateCheck() {}

  /// @throws AgentException if the state is missing or in a format that cannot be read
  public static void requireUsable(DataDirectory directory) {
    for (String name : OF_CONSUL) {
      Path foreign = directory.raft().resolve(name);
      if (Files.exists(foreign)) {
        throw new AgentException(
            "data directory \""
                + directory.path()
                + "\" holds the state of a HashiCorp Consul server ("
                + foreign
                + "), which this version cannot read; it would start with an empty store. To"
                + " migrate, keep the old cluster running and start this server with an empty data"
                + " directory. Then run \"consul snapshot save\" on the old cluster and"
                + " \"consul snapshot restore\" on the new one, or copy continuously with"
                + " \"consul migrate follow -from=ADDRESS\". See docs/guides/migration.md.");
      }
    }
    if (Files.exists(ServerMetadataFile.file(directory)) && !LogRecovery.exists(directory.raft())) {
      throw new AgentException(
          "data directory \""
              + directory.path()
              + "\" was used by a server, but its log in \""
              + directory.raft()
              + "\" is missing; it would start with an empty store. Check that its volume is"
              + " mounted. If the log is lost, stop using this data directory: move it away, and"
              + " the server recovers its data from the other servers. Restore it from a backup"
              + " only if this is the only server; in a cluster, an older copy can lose"
              + " acknowledged writes.");
    }
  }
}
