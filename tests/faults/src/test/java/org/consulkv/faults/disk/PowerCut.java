package org.consulkv.faults.disk;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Effects of a power cut on the writes that were not synced. Changes of directories survive.
public enum PowerCut {
  LOSES_WRITES,
  /// The writes to each file survive up to a random byte.
  TEARS_WRITES,
  /// One sector of each file is incomplete, but the later ones were written.
  REORDERS_WRITES;

  private static final Duration WRITE_TIMEOUT = Duration.ofMillis(100);
  private static final Duration LIMIT = Duration.ofSeconds(1);

  /// Kills servers when each has an unsynced write in its log, and damages their files. They must
  /// be in contact with a leader.
  ///
  /// @throws AssertionError if there is no such moment
  public void inject(List<Node> servers, Random random) {
    Await.until(
        TimeLimits.HANG,
        () -> holdWrites(servers),
        () -> "each server has an unsynced write in its log" + servers.getFirst().tail());
    servers.forEach(Node::kill);
    servers.forEach(server -> damage(server, random));
  }

  /// Damages the unsynced writes of a server that was killed, and ends the fault of its disk.
  public void damage(Node server, Random random) {
    FaultyDisk disk = FaultyDisk.of(server);
    disk.heal();
    disk.unsyncedWrites().lose(this, random);
  }

  /// Lets the syncs hang, and writes a key. Gives up soon, because a server that waits for the sync
  /// of another file may never write to its log.
  private static boolean holdWrites(List<Node> servers) {
    servers.forEach(server -> FaultyDisk.of(server).delaySyncs(FaultyDisk.FOREVER));
    long start = System.nanoTime();
    while (System.nanoTime() - start < LIMIT.toNanos()) {
      servers.getFirst().client().put("/v1/kv/power-cut", "x".repeat(2_000), WRITE_TIMEOUT);
      if (servers.stream().allMatch(PowerCut::hasUnsyncedEntry)) {
        return true;
      }
    }
    servers.forEach(server -> FaultyDisk.of(server).heal());
    servers.forEach(Node::awaitServing);
    return false;
  }

  private static boolean hasUnsyncedEntry(Node server) {
    return DataFile.LOG_END
        .find(server)
        .filter(FaultyDisk.of(server).unsyncedWrites()::haveChanged)
        .isPresent();
  }
}
