package org.consulkv.consensus.config;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcTls;

/// Configuration of a server's log.
///
/// @param id this server's node id; must not change while the directory exists
/// @param bind address and port to listen on, Consul's `server` port
/// @param directory of the log and its snapshots; created if missing
/// @param initialMembers the first configuration of a new log: this server alone to start a
///   cluster, or empty to wait until a cluster adds this server or it bootstraps one. Ignored if
///   the directory has a log.
/// @param fsync false acknowledges entries before they are on the disk: a crash of the machine then
///   loses acknowledged commands
/// @param raftMultiplier `performance.raft_multiplier`, 1 to 10; scales the election timeout
/// @param preVote whether this server asks if it could win before it starts an election
/// @param snapshots current settings, read again for every check
/// @param tls encryption between servers, read again for every connection; empty for none
/// @param rpc limits of incoming connections
/// @param observer notified of elections and replication
public record RatisLogConfig(
    String id,
    InetSocketAddress bind,
    Path directory,
    List<Peer> initialMembers,
    boolean fsync,
    int raftMultiplier,
    boolean preVote,
    Supplier<Snapshots> snapshots,
    LogLimits limits,
    Supplier<Optional<RpcTls>> tls,
    RpcLimits rpc,
    RaftObserver observer) {

  /// When to take a snapshot, and how many entries the log keeps afterwards.
  ///
  /// @param threshold `raft_snapshot_threshold`: number of commands since the last snapshot
  /// @param interval `raft_snapshot_interval`: how often the threshold is checked
  /// @param trailingLogs `raft_trailing_logs`: entries before the snapshot that are kept for slow
  ///   followers
  public record Snapshots(long threshold, Duration interval, long trailingLogs) {
    /// Consul's defaults.
    public static final Snapshots DEFAULT = new Snapshots(16_384, Duration.ofSeconds(30), 10_240);

    public Snapshots {
      if (threshold <= 0 || !interval.isPositive() || trailingLogs < 0) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "threshold %d, interval %s, trailing logs %d",
                threshold,
                interval,
                trailingLogs));
      }
    }
  }

  public RatisLogConfig {
    // Ratis would send a relative path as the name of a snapshot's file.
    directory = directory.toAbsolutePath();
    initialMembers = List.copyOf(initialMembers);
    if (raftMultiplier < 1 || raftMultiplier > 10) {
      throw new IllegalArgumentException(
          "performance.raft_multiplier must be from 1 to 10, not " + raftMultiplier);
    }
  }

  /// Minimum election timeout; the maximum is twice as long. Writes succeed again about 1.3 times
  /// this time after the leader was lost.
  public static int electionMillis(int raftMultiplier) {
    return 400 + 100 * raftMultiplier;
  }

  /// Returns the longest time that a follower waits for its leader before it starts an election.
  public static Duration maxElectionTimeout(int raftMultiplier) {
    return Duration.ofMillis(2L * electionMillis(raftMultiplier));
  }

  /// Returns the time after which an idle leader contacts a follower again. Ratis uses half of the
  /// minimum election timeout.
  public static Duration heartbeatInterval(int raftMultiplier) {
    return Duration.ofMillis(electionMillis(raftMultiplier) / 2);
  }

  /// Whether this server is the only voter of a new log.
  public boolean startsAsSoleVoter() {
    return initialMembers.stream().filter(Peer::voter).map(Peer::id).toList().equals(List.of(id));
  }
}
