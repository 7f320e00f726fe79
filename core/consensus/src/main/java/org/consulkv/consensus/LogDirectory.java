package org.consulkv.consensus;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;

/// The files of one server: log segments and snapshots.
///
/// Threading: may be used only while Ratis is stopped, except for [#snapshots].
final class LogDirectory {
  private static final TermIndex NONE = TermIndex.valueOf(0, -1);

  private final RatisLogConfig config;
  private final Path current;
  private final LogFiles segments;
  private final SnapshotFiles snapshots;
  private final RaftMetadataBackup metadata;

  LogDirectory(RatisLogConfig config) {
    this.config = config;
    Path group = RatisNode.groupDirectory(config.directory());
    this.current = group.resolve("current");
    this.segments = new LogFiles(current);
    this.snapshots = new SnapshotFiles(RatisStateMachine.snapshotDirectory(group));
    this.metadata = new RaftMetadataBackup(current);
  }

  SnapshotFiles snapshots() {
    return snapshots;
  }

  LogFiles segments() {
    return segments;
  }

  /// Truncates an unfinished write at the end of the log, verifies the rest, and restores the vote
  /// and the members.
  ///
  /// @throws DamagedLogException if entries are damaged or missing that may have been acknowledged
  LogFiles.Range check() throws IOException {
    List<SnapshotFiles.Snapshot> onDisk = snapshots.newestFirst();
    if (!onDisk.isEmpty() && !Files.isDirectory(current)) {
      throw DamagedLogException.missingLog(onDisk.getFirst().file());
    }
    new SnapshotReceiver(snapshots).discardUnfinished(onDisk.isEmpty() && segments.isEmpty());
    TermIndex newest = onDisk.isEmpty() ? NONE : onDisk.getFirst().at();
    LogFiles.Range log = segments.check(newest.getIndex());
    metadata.restore(log.first(), log.last(), Math.max(log.term(), newest.getTerm()));
    if (onDisk.isEmpty() && !RatisPeers.storedVoters(current).isEmpty()) {
      segments.requireAny();
    }
    return log;
  }

  /// To be called after damaged snapshots were set aside.
  void prepareForAppending() throws IOException {
    segments.prepareForAppending(
        snapshots.newest().map(SnapshotFiles.Snapshot::at).orElse(NONE).getIndex());
  }

  /// Whether this server is the only voter: by the stored configuration or, in a new directory, by
  /// the initial one.
  boolean isSoleVoter() throws IOException {
    List<String> stored = RatisPeers.storedVoters(current);
    return stored.isEmpty() ? config.startsAsSoleVoter() : stored.equals(List.of(config.id()));
  }
}
