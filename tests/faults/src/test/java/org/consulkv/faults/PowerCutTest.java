package org.consulkv.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Filesystem;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.Load;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Simulates power failures. The data directory is on a disk image, and the server continues on a
/// copy of it, which lacks all data that was written but not synced.
@FaultTier
class PowerCutTest {
  private static final int DISK_MEBIBYTES = 192;
  private static final int CLIENTS = 8;
  private static final int CUTS = TestScale.isLong() ? 5 : 2;
  private static final String SNAPSHOT = ".*/sm/snapshot\\.[0-9_]+";
  private static final String PROGRESS = "raft/[^/]+/progress(-2)?";
  private static final String LARGE = "x".repeat(500_000);

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void losesNoAcknowledgedWrite() {
    RandomDelays delays = new RandomDelays(scale.seed());
    Path disk = folder.resolve("disk");
    NodeSettings settings =
        NodeSettings.alone(folder)
            .in(disk.resolve("data"))
            .with("raft_snapshot_threshold", "300")
            .with("raft_snapshot_interval", "\"1s\"")
            .with("raft_trailing_logs", "100");
    Filesystem filesystem = Filesystem.inImage(image(0), disk, DISK_MEBIBYTES);
    try (Node node = new Node(settings).start();
        Load load = Load.start(node, CLIENTS, scale.seed())) {
      for (int cut = 1; cut <= CUTS; cut++) {
        long before = load.done();
        Await.until(
            TimeLimits.HANG,
            () -> load.done() > before + CLIENTS,
            () -> "clients are answered" + node.tail());
        delays.pause(Duration.ofMillis(300), Duration.ofMillis(2_500));
        node.kill();
        Filesystem.copyImage(image(cut - 1), image(cut));
        filesystem.close();
        filesystem = Filesystem.ofImage(image(cut), disk);
        node.start();
      }
      load.stop();
      load.check();
    } finally {
      filesystem.close();
    }
  }

  /// The log of the server no longer has the entries that the snapshot covers. Later entries are
  /// synced, and with them the metadata of the file system, but not the content of the snapshot
  /// unless the server syncs it.
  @Test
  void startsFromASnapshotThatItJustReceived() {
    Path disk = folder.resolve("disk");
    var onImage = new ArrayList<String>();
    Filesystem filesystem = Filesystem.inImage(image(0), disk, DISK_MEBIBYTES);
    try (Cluster cluster =
        Cluster.start(
            folder,
            3,
            settings -> {
              NodeSettings small =
                  settings
                      .with("raft_snapshot_threshold", "20")
                      .with("raft_snapshot_interval", "\"500ms\"")
                      .with("raft_trailing_logs", "1");
              onImage.add(settings.name());
              return onImage.size() == 1 ? small.in(disk.resolve("data")) : small;
            })) {
      Node away = cluster.nodes().getFirst();
      Node present = cluster.nodes().getLast();
      awaitRecordedState(away);
      away.kill();
      List<Path> before = away.files(SNAPSHOT);
      WriteAvailability.untilAllTakeWrites(cluster.others(away));
      fillSegments(present, cluster);

      away.launch();
      Await.until(
          TimeLimits.HANG,
          () -> !before.containsAll(away.files(SNAPSHOT)),
          () -> "a snapshot arrives" + cluster.tails());
      awaitOwnState(away);
      put(present, "after", "the snapshot");
      Await.until(
          TimeLimits.HANG,
          () -> reads(away, "after", "the snapshot"),
          () -> "entries arrive after the snapshot" + cluster.tails());

      away.kill();
      Filesystem.copyImage(image(0), image(1));
      cluster.others(away).forEach(Node::kill); // so that the snapshot cannot be sent again
      filesystem.close();
      filesystem = Filesystem.ofImage(image(1), disk);
      away.launch();
      Await.until(
          TimeLimits.HANG,
          () -> reads(away, "large/3", LARGE),
          () -> "it has the snapshot: " + away.client().get("/v1/agent/ready") + away.tail());
    } finally {
      filesystem.close();
    }
  }

  /// Writes until all servers have deleted the first segment of their log.
  private static void fillSegments(Node node, Cluster cluster) {
    for (int i = 0; i < 50; i++) {
      put(node, "large/" + i % 4, LARGE);
    }
    Await.until(
        TimeLimits.HANG,
        () ->
            cluster.others(cluster.nodes().getFirst()).stream()
                .allMatch(server -> server.files(".*/log_0-.*").isEmpty()),
        () -> "the logs drop their first entries" + cluster.tails());
  }

  /// Retries until the write succeeds, because the leader may change.
  private static void put(Node node, String key, String value) {
    Await.until(
        TimeLimits.HANG,
        () ->
            node.client().put("/v1/kv/" + key, value) instanceof Answer.Reply reply
                && reply.body().equals("true"),
        () -> key + " is written" + node.tail());
  }

  /// Until a server has the state, it forwards stale reads, and their answers say nothing about it.
  private static void awaitOwnState(Node server) {
    Await.until(
        TimeLimits.HANG,
        () ->
            server.client().get("/v1/agent/ready") instanceof Answer.Reply reply
                && reply.status() == 200,
        () -> "it is ready" + server.tail());
  }

  /// A server that starts alone answers stale reads only if its disk says that it has once caught
  /// up (ADR 0613). It writes that a moment after it is ready.
  private static void awaitRecordedState(Node server) {
    Await.until(
        TimeLimits.HANG,
        () -> server.files(PROGRESS).stream().anyMatch(PowerCutTest::saysCaughtUp),
        () -> "it records that it has caught up" + server.tail());
  }

  private static boolean saysCaughtUp(Path progress) {
    try {
      return Files.readAllLines(progress).contains("caughtUp=true");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean reads(Node node, String key, String value) {
    return node.client().get("/v1/kv/" + key + "?raw&stale") instanceof Answer.Reply reply
        && reply.body().equals(value);
  }

  private Path image(int number) {
    return folder.resolve("disk" + number + ".img");
  }
}
