package org.consulkv.consensus.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.ports.LogStatus.Peer;

/// Replaces the members in the log of a stopped server after most voters were lost for good. All
/// entries of the log count as committed from then on. Servers that are to form one cluster must be
/// given the same members.
public final class LogRecovery {
  private LogRecovery() {}

  /// Replaces the configuration in the log.
  ///
  /// @param config of the server, which must not be running
  /// @param members all future members, including this server
  /// @throws IllegalArgumentException if these members cannot form a cluster
  /// @throws IOException if there is no log, or it cannot be read or written; nothing was changed
  ///   then
  public static void rewrite(RatisLogConfig config, List<Peer> members) throws IOException {
    check(config, members);
    LogDirectory directory = new LogDirectory(config);
    if (!exists(config.directory())) {
      throw new IOException("there is no log in " + config.directory());
    }
    LogFiles.Range log = directory.check().log();
    LogDirectory.requireState(GroupLayout.groupDirectory(config.directory()));
    directory.deleteLossRecords();
    // An index after all entries; the first leader writes the configuration to the log at this
    // index.
    new RaftMetadataBackup(current(config.directory()))
        .replaceMembers(entry(members, log.last() + 1));
  }

  /// Whether a server ever opened a log in this directory, even if it has no entries.
  public static boolean exists(Path directory) {
    return Files.isDirectory(current(directory))
        || Files.isDirectory(LogDirectory.replacement(directory));
  }

  private static Path current(Path directory) {
    return GroupLayout.groupDirectory(directory).resolve("current");
  }

  /// The last entry of a server. Of several servers, the one with the greatest term, and within
  /// that term the greatest index, has all committed entries that any of them has.
  ///
  /// @param index counted from 1
  public record LastEntry(long term, long index) {}

  /// The last entry in the log and the snapshots of a stopped server; empty if it has none. Does
  /// not change any file.
  ///
  /// @param directory of the log
  /// @throws IOException if the files are too damaged to recover a cluster from them
  public static Optional<LastEntry> lastEntry(Path directory) throws IOException {
    Path group = GroupLayout.groupDirectory(directory);
    try {
      LogDirectory.requireState(group);
    } catch (DamagedLogException e) {
      throw new IOException(
          e.condition().detail() + "; recover from another server or from a backup", e);
    }
    Stream<TermIndex> snapshots =
        new SnapshotFiles(GroupLayout.snapshotDirectory(group))
            .newestFirst().stream().map(SnapshotFiles.Snapshot::at);
    Stream<TermIndex> entries = new LogFiles(group.resolve("current")).last().stream();
    return Stream.concat(snapshots, entries)
        .max(Comparator.naturalOrder())
        .map(last -> new LastEntry(last.getTerm(), last.getIndex() + 1));
  }

  /// Describes the first unreadable entry in the log of a stopped server, which may be an
  /// unfinished write. Does not change any file.
  ///
  /// @param directory of the log
  public static Optional<String> logDamage(Path directory) throws IOException {
    return new LogFiles(GroupLayout.groupDirectory(directory).resolve("current")).firstDamage();
  }

  private static void check(RatisLogConfig config, List<Peer> members) {
    Set<String> ids = new HashSet<>();
    for (Peer member : members) {
      if (!ids.add(member.id())) {
        throw new IllegalArgumentException("server " + member.id() + " is listed twice");
      }
    }
    if (members.stream().noneMatch(Peer::voter)) {
      throw new IllegalArgumentException("none of the servers is a voter");
    }
    if (!ids.contains(config.id())) {
      throw new IllegalArgumentException("this server, " + config.id() + ", is not listed");
    }
  }

  static LogEntryProto entry(List<Peer> members, long index) {
    var configuration = RaftConfigurationProto.newBuilder();
    for (Peer member : members) {
      RaftPeer peer = RatisPeers.toRatis(member);
      if (peer.getStartupRole() == RaftPeerRole.LISTENER) {
        configuration.addListeners(peer.getRaftPeerProto());
      } else {
        configuration.addPeers(peer.getRaftPeerProto());
      }
    }
    return LogEntryProto.newBuilder().setIndex(index).setConfigurationEntry(configuration).build();
  }
}
