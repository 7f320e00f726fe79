package org.consulkv.server.autopilot;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.peer.ClusterMember;
import org.consulkv.server.peer.ClusterMembers;
import org.consulkv.server.peer.ServerClient;
import org.consulkv.state.Checksum;
import org.consulkv.state.ChecksumHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the data of all servers while this one is the leader. All servers apply the same
/// commands, so their checksums at the same index are equal. If not, a server has lost or corrupted
/// data, and reads return different results depending on the server.
///
/// Threading: guarded by its own lock, which is not held during calls to other servers.
public final class ReplicaComparison {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaComparison.class);

  private static final HexFormat HEX = HexFormat.of();

  /// Interval between comparisons.
  public static final Duration PERIOD = Duration.ofSeconds(10);

  private final String self;
  private final ClusterMembers pool;
  private final ServerClient calls;
  private final Supplier<List<Peer>> peers;
  private final ChecksumHistory own;
  private final PeriodicTask task;

  /// Ids of the servers whose data differed in the last comparison.
  private final Set<String> different = new TreeSet<>();

  /// @param self this server's node id
  /// @param peers returns the members of the Raft group
  /// @param own checksums of this server's state
  public ReplicaComparison(
      String self,
      ClusterMembers pool,
      ServerClient calls,
      Supplier<List<Peer>> peers,
      ChecksumHistory own,
      Timers timers) {
    this.self = self;
    this.pool = pool;
    this.calls = calls;
    this.peers = peers;
    this.own = own;

    task = new PeriodicTask("replica_comparison", timers, Backoff.fixed(PERIOD), _ -> compareAll());
  }

  /// Starts when this server becomes the leader.
  public synchronized void start() {
    task.startAfter(PERIOD);
  }

  /// Stops when another server leads.
  public synchronized void stop() {
    task.stop();
    different.clear();
  }

  /// Whether the server's data differed in the last comparison.
  public synchronized boolean differs(String id) {
    return different.contains(id);
  }

  /// Number of servers whose data differs from this one's.
  public synchronized int differing() {
    return different.size();
  }

  private CompletableFuture<Duration> compareAll() {
    Set<String> replicas =
        peers.get().stream()
            .map(Peer::id)
            .filter(id -> !id.equals(self))
            .collect(Collectors.toSet());
    synchronized (this) {
      different.retainAll(replicas);
    }
    Map<String, ClusterMember> servers =
        pool.members().stream()
            .filter(member -> replicas.contains(member.id()) && member.isAlive())
            .collect(Collectors.toMap(ClusterMember::id, member -> member, (one, _) -> one));
    CompletableFuture<?>[] answers =
        servers.values().stream()
            .map(server -> calls.checksums(server).thenAccept(theirs -> compare(server, theirs)))
            .map(answer -> answer.exceptionally(_ -> null)) // skipped until the next comparison
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(answers).thenApply(_ -> PERIOD);
  }

  /// Compares at the latest index that both servers know. There is none if the other server is far
  /// behind.
  private void compare(ClusterMember server, List<Checksum> theirs) {
    for (Checksum their : theirs) {
      OptionalLong here = own.at(their.index());
      if (here.isPresent()) {
        record(server, their, here.getAsLong());
        return;
      }
    }
  }

  private void record(ClusterMember server, Checksum their, long here) {
    boolean equal = their.value() == here;
    synchronized (this) {
      if (!task.isStarted()) {
        return;
      }
      if (equal) {
        different.remove(server.id());
        return;
      }
      different.add(server.id());
    }
    LOG.atError()
        .addKeyValue("server", server.name())
        .addKeyValue("id", server.id())
        .addKeyValue("index", their.index())
        .addKeyValue("checksum", HEX.toHexDigits(their.value()))
        .addKeyValue("leader_checksum", HEX.toHexDigits(here))
        .log("server has different data than the leader at the same index, replace it");
  }
}
