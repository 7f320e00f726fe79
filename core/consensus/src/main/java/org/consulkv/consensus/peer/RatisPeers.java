package org.consulkv.consensus.peer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.LogStatus.Role;
import org.jspecify.annotations.Nullable;

/// Converts peers, configuration and status between Ratis and this project.
public final class RatisPeers {
  /// File in which Ratis stores the last applied configuration.
  public static final String CONFIGURATION_FILE = "raft-meta.conf";

  private RatisPeers() {}

  public static RaftPeer toRatis(Peer peer) {
    return RaftPeer.newBuilder()
        .setId(peer.id())
        .setAddress(peer.address())
        .setStartupRole(peer.voter() ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER)
        .build();
  }

  public static List<RaftPeer> toRatis(List<Peer> peers, boolean voters) {
    return peers.stream().filter(peer -> peer.voter() == voters).map(RatisPeers::toRatis).toList();
  }

  /// The ids of the voters; two groups while the configuration changes.
  public static List<Set<String>> voters(RaftConfiguration configuration) {
    Set<String> current = ids(configuration.getCurrentPeers());
    Set<String> previous = ids(configuration.getPreviousPeers());
    return previous.isEmpty() ? List.of(current) : List.of(current, previous);
  }

  private static Set<String> ids(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet());
  }

  /// Whether `self` is the only voter, also in the previous configuration during a change.
  public static boolean soleVoter(RaftConfiguration configuration, RaftPeerId self) {
    return isOnly(configuration.getCurrentPeers(), self)
        && (configuration.getPreviousPeers().isEmpty()
            || isOnly(configuration.getPreviousPeers(), self));
  }

  /// Whether a server is a voter of the latest configuration, which may not be committed yet.
  public static boolean isVoter(RaftConfiguration configuration, RaftPeerId self) {
    return configuration.getCurrentPeers().stream().anyMatch(peer -> peer.getId().equals(self));
  }

  /// The voters in the last configuration that a stopped server has applied; empty if there is
  /// none.
  ///
  /// @param current the `current` directory of the Raft group
  public static List<String> storedVoters(Path current) throws IOException {
    Path file = current.resolve(CONFIGURATION_FILE);
    if (!Files.exists(file)) {
      return List.of();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return LogEntryProto.parseFrom(in).getConfigurationEntry().getPeersList().stream()
          .map(peer -> peer.getId().toStringUtf8())
          .toList();
    }
  }

  /// Ratis counts entries from 0. Here the first entry has index 1, as in Consul, and 0 means none.
  public static LogStatus status(
      RaftServer.Division division, long snapshotTerm, long snapshotIndex, Duration lastContact) {
    DivisionInfo info = division.getInfo();
    TermIndex last = lastEntry(division.getRaftLog());
    long commit = division.getRaftLog().getLastCommittedIndex();
    long known = Math.max(commit, snapshotIndex);
    long lastIndex = last == null ? known : Math.max(last.getIndex(), known);
    long lastTerm = last == null ? snapshotTerm : Math.max(last.getTerm(), snapshotTerm);
    long applied = Math.min(division.getInfo().getLastAppliedIndex(), commit);
    return new LogStatus(
        division.getId().toString(),
        role(info.getCurrentRole()),
        leader(division),
        peers(division.getRaftConf()),
        division.getRaftConf().getLogEntryIndex() + 1,
        info.getCurrentTerm(),
        lastIndex + 1,
        lastTerm,
        commit + 1,
        applied + 1,
        snapshotIndex + 1,
        snapshotTerm,
        commit - applied,
        lastContact);
  }

  /// The status of a server whose log could not be opened.
  public static LogStatus stopped(String id, List<Peer> peers, long term) {
    return new LogStatus(
        id, Role.FOLLOWER, Optional.empty(), peers, 0, term, 0, 0, 0, 0, 0, 0, 0, Duration.ZERO);
  }

  /// The last entry; null if there is none or if Ratis has closed the log, which it does by itself
  /// when applying fails.
  public static @Nullable TermIndex lastEntry(RaftLog log) {
    try {
      return log.getLastEntryTermIndex();
    } catch (IllegalStateException closed) {
      return null;
    }
  }

  private static boolean isOnly(Collection<RaftPeer> voters, RaftPeerId self) {
    return voters.size() == 1 && voters.iterator().next().getId().equals(self);
  }

  public static List<Peer> peers(RaftConfiguration configuration) {
    var peers = new ArrayList<Peer>();
    for (RaftPeer voter : configuration.getAllPeers(RaftPeerRole.FOLLOWER)) {
      peers.add(new Peer(voter.getId().toString(), voter.getAddress(), true));
    }
    for (RaftPeer listener : configuration.getAllPeers(RaftPeerRole.LISTENER)) {
      String id = listener.getId().toString();
      if (peers.stream().noneMatch(voter -> voter.id().equals(id))) { // both during a change
        peers.add(new Peer(id, listener.getAddress(), false));
      }
    }
    return peers;
  }

  private static Role role(RaftPeerRole role) {
    return switch (role) {
      case LEADER -> Role.LEADER;
      case CANDIDATE -> Role.CANDIDATE;
      case LISTENER -> Role.LISTENER;
      case FOLLOWER, UNRECOGNIZED -> Role.FOLLOWER;
    };
  }

  /// The leader's id. A leader that steps down notifies its listeners before Ratis forgets that id.
  public static Optional<String> leader(RaftServer.Division division) {
    RaftPeerId leader = division.getInfo().getLeaderId();
    return leader == null || (leader.equals(division.getId()) && !division.getInfo().isLeader())
        ? Optional.empty()
        : Optional.of(leader.toString());
  }
}
