package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.Voters;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.disk.DataFile;
import org.consulkv.faults.disk.DiskFault;
import org.consulkv.faults.disk.FaultyDisk;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.DirectoryTree;
import org.consulkv.faults.node.Endpoint;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.Load;
import org.consulkv.testkit.machine.Await;

/// Three servers with a [FaultyDisk] each, and with the default timeouts.
///
/// Threading: confined to its creator.
final class DiskCluster implements AutoCloseable {

  private static final int CLIENTS = 6;
  private static final String OLD_KEY = "/v1/kv/old";
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private final Cluster cluster;

  /// Keeps the clients of a server from waiting until it has recovered.
  private record AlwaysUp(Client client) implements Endpoint {
    @Override
    public boolean awaitUp() {
      return true;
    }
  }

  /// @param faults if one needs it, the servers take snapshots often and keep old segments longer
  DiskCluster(Path folder, List<DiskFault> faults) {
    System.out.println("data and logs are in " + folder);
    boolean snapshots = faults.stream().anyMatch(DiskCluster::needsOldFiles);
    cluster = Cluster.start(folder, 3, settings -> settings(settings, snapshots));
  }

  static boolean needsOldFiles(DiskFault fault) {
    return fault == DiskFault.FLIPPED_SNAPSHOT || fault == DiskFault.ROTTEN_CLOSED_SEGMENT;
  }

  private static NodeSettings settings(NodeSettings usual, boolean snapshots) {
    NodeSettings settings = FaultyDisk.attach(usual.with("performance", "{}"));
    return snapshots
        ? settings
            .with("raft_snapshot_threshold", "100")
            .with("raft_trailing_logs", "1000000")
            .with("raft_snapshot_interval", "\"2s\"")
        : settings;
  }

  Cluster cluster() {
    return cluster;
  }

  /// Runs faults while clients use all servers, then checks their answers and the final state.
  void underLoad(long seed, Runnable faults) {
    List<AlwaysUp> servers =
        cluster.nodes().stream().map(node -> new AlwaysUp(node.client())).toList();
    try (Load load = Load.startWithStaleReadsOn(servers, CLIENTS, seed)) {
      awaitRecovered();
      faults.run();
      long before = load.done();
      Await.until(
          TimeLimits.HANG, () -> load.done() > before + 100, () -> "answers" + cluster.tails());
      load.stop();
      load.check();
      System.out.println(load.done() + " operations were checked");
    }
    Replicas.assertAgree(cluster.nodes());
  }

  /// Runs faults while each server is asked for a key that all of them have applied. A server that
  /// has lost its state may fail, but must not deny that the key exists.
  ///
  /// The cluster must keep a leader: a server that restarts without one answers stale reads from
  /// its last snapshot.
  void withStaleReads(Runnable faults) {
    assertThat(cluster.leader().client().put(OLD_KEY, "old").reply().status()).isEqualTo(200);
    awaitRecovered();
    try (Repeater readers = new Repeater()) {
      cluster.nodes().forEach(server -> readers.repeat(PROBE_PAUSE, () -> readOldKey(server)));
      faults.run();
    }
  }

  private static void readOldKey(Node server) {
    if (server.client().get(OLD_KEY + "?stale&raw", PROBE_TIMEOUT) instanceof Answer.Reply reply
        && reply.status() < 500
        && !reply.body().equals("old")) {
      throw new AssertionError(
          server.settings().name() + " answers a stale read with " + reply + server.tail());
    }
  }

  /// Waits until all servers have the files that a fault damages. May change the leader.
  void prepare(DiskFault fault) {
    for (Node server : cluster.nodes()) {
      // Resets the limit of repairs in a day.
      Path setAside = server.settings().dataDir().resolve("raft/damaged");
      if (Files.exists(setAside)) {
        DirectoryTree.delete(setAside);
      }
    }
    for (DataFile file : fault.files()) {
      if (file == DataFile.CLOSED_SEGMENT && !allHave(file)) {
        // A new term starts a new segment.
        assertThat(Shell.failure(cluster.leader().command("operator", "raft", "transfer-leader")))
            .isEmpty();
        awaitRecovered();
      }
      Await.until(TimeLimits.HANG, () -> allHave(file), () -> "all servers have " + file);
    }
  }

  private boolean allHave(DataFile file) {
    return cluster.nodes().stream().allMatch(server -> file.find(server).isPresent());
  }

  /// Waits until every server is a ready voter, and has itself applied a new write.
  void awaitRecovered() {
    for (Node server : cluster.nodes()) {
      server.awaitServing();
      Await.until(
          TimeLimits.HANG,
          () -> isReady(server),
          () -> server.settings().name() + " is ready" + server.tail());
    }
    Voters.awaitAllSee(cluster.nodes());
    WriteAvailability.untilAllTakeWrites(cluster.nodes());
    long written = raftStatistic(cluster.leader(), "applied_index");
    for (Node server : cluster.nodes()) {
      Await.until(
          TimeLimits.HANG,
          () -> isReady(server) && raftStatistic(server, "applied_index") >= written,
          () -> server.settings().name() + " applies index " + written + server.tail());
    }
  }

  static boolean isReady(Node server) {
    return server.client().get("/v1/agent/ready") instanceof Answer.Reply reply
        && reply.status() == 200;
  }

  /// Returns the highest term of all servers.
  static long term(Cluster cluster) {
    return cluster.nodes().stream()
        .mapToLong(server -> raftStatistic(server, "term"))
        .max()
        .orElseThrow();
  }

  private static long raftStatistic(Node server, String name) {
    String self = server.client().get("/v1/agent/self").reply().body();
    return Long.parseLong(KvJson.tree(self).requiredAt("/Stats/raft/" + name).asString());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
