package org.consulkv.ports;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The status of a [ReplicatedLog]. Log indexes count log entries. They differ from the indexes of
/// the state, because an entry can contain several commands.
///
/// @param id this server's node id
/// @param leader the leader's node id; empty if there is none
/// @param peers all members of the current configuration
/// @param peersIndex log index of that configuration; 0 if it is not in the log
/// @param lastContact time since this server heard from the leader; zero on the leader itself, and
///   at least a year if it has not heard from any since it started
/// @param pendingApply number of committed entries that are not applied yet
public record LogStatus(
    String id,
    Role role,
    Optional<String> leader,
    List<Peer> peers,
    long peersIndex,
    long term,
    long lastLogIndex,
    long lastLogTerm,
    long commitIndex,
    long appliedIndex,
    long snapshotIndex,
    long snapshotTerm,
    long pendingApply,
    Duration lastContact) {

  /// The Raft role of a server.
  public enum Role {
    LEADER,
    FOLLOWER,
    CANDIDATE,
    LISTENER
  }

  /// A member of the Raft group.
  ///
  /// @param address host and port of its server address, such as `127.0.0.1:8300`
  /// @param voter false for a member that only receives entries
  public record Peer(String id, String address, boolean voter) {
    /// The unresolved address; empty if the configuration has none.
    public Optional<InetSocketAddress> socketAddress() {
      int colon = address.lastIndexOf(':');
      if (colon <= 0) {
        return Optional.empty();
      }
      String host = address.substring(0, colon);
      String plain = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
      int port = Integer.parseInt(address.substring(colon + 1));
      return Optional.of(InetSocketAddress.createUnresolved(plain, port));
    }
  }

  public LogStatus {
    peers = List.copyOf(peers);
  }

  /// The same status with other members and another time since the last contact.
  public LogStatus withPeers(List<Peer> changed, Duration lastContact) {
    return copy(role, leader, changed, lastContact);
  }

  /// The same status for a server that follows this leader, or none.
  public LogStatus following(Optional<String> other) {
    return copy(role == Role.LISTENER ? role : Role.FOLLOWER, other, peers, lastContact);
  }

  private LogStatus copy(
      Role role, Optional<String> leader, List<Peer> peers, Duration lastContact) {
    return new LogStatus(
        id,
        role,
        leader,
        peers,
        peersIndex,
        term,
        lastLogIndex,
        lastLogTerm,
        commitIndex,
        appliedIndex,
        snapshotIndex,
        snapshotTerm,
        pendingApply,
        lastContact);
  }

  public boolean leads() {
    return role == Role.LEADER;
  }
}
