package org.consulkv.faults.disk;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.consulkv.faults.disk.FaultyDisk.Call;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Faults of the [FaultyDisk] of one server. `FLIPPED` faults change one bit of each of their files
/// between a crash and a restart; `ROTTEN` ones do so while the server runs.
public enum DiskFault {
  HUNG_SYNCS,
  /// Opening, reading, writing and renaming files hang as well.
  HUNG,
  /// Each sync takes 300 ms.
  SLOW,
  /// Each sync takes 2 s.
  VERY_SLOW,
  FULL,
  READ_ONLY,
  WRITE_ERRORS,
  SYNC_ERRORS,
  /// All reads fail. A running server may read nothing until it next verifies its files.
  READ_ERRORS,
  /// The server crashes, and cannot read its log when it restarts.
  UNREADABLE_LOG,
  LOST_WRITES,
  TORN_WRITES,
  REORDERED_WRITES,
  FLIPPED_LOG_END,
  FLIPPED_LOG_MIDDLE,
  FLIPPED_CLOSED_SEGMENT,
  FLIPPED_SNAPSHOT,
  FLIPPED_RAFT_META,
  FLIPPED_RAFT_META_CONF,
  FLIPPED_VOTE,
  FLIPPED_MEMBERS,
  FLIPPED_BOTH_VOTES,
  FLIPPED_BOTH_MEMBERS,
  FLIPPED_PROGRESS,
  FLIPPED_CLUSTER,
  FLIPPED_NODE_ID,
  FLIPPED_SERVER_METADATA,
  FLIPPED_GOSSIP_MEMBERS,
  ROTTEN_LOG_MIDDLE,
  ROTTEN_CLOSED_SEGMENT;

  /// Returns the files in which this fault flips a bit. They must exist.
  public List<DataFile> files() {
    return switch (this) {
      case FLIPPED_LOG_END -> List.of(DataFile.LOG_END);
      case FLIPPED_LOG_MIDDLE, ROTTEN_LOG_MIDDLE -> List.of(DataFile.LOG_MIDDLE);
      case FLIPPED_CLOSED_SEGMENT, ROTTEN_CLOSED_SEGMENT -> List.of(DataFile.CLOSED_SEGMENT);
      case FLIPPED_SNAPSHOT -> List.of(DataFile.SNAPSHOT);
      case FLIPPED_RAFT_META -> List.of(DataFile.RAFT_META);
      case FLIPPED_RAFT_META_CONF -> List.of(DataFile.RAFT_META_CONF);
      case FLIPPED_VOTE -> List.of(DataFile.VOTE);
      case FLIPPED_MEMBERS -> List.of(DataFile.MEMBERS);
      case FLIPPED_BOTH_VOTES -> List.of(DataFile.RAFT_META, DataFile.VOTE);
      case FLIPPED_BOTH_MEMBERS -> List.of(DataFile.RAFT_META_CONF, DataFile.MEMBERS);
      case FLIPPED_PROGRESS -> List.of(DataFile.PROGRESS);
      case FLIPPED_CLUSTER -> List.of(DataFile.CLUSTER);
      case FLIPPED_NODE_ID -> List.of(DataFile.NODE_ID);
      case FLIPPED_SERVER_METADATA -> List.of(DataFile.SERVER_METADATA);
      case FLIPPED_GOSSIP_MEMBERS -> List.of(DataFile.GOSSIP_MEMBERS);
      default -> List.of();
    };
  }

  /// Whether the server keeps running with intact files, but cannot write as it should.
  public boolean hindersWrites() {
    return switch (this) {
      case HUNG_SYNCS, HUNG, SLOW, VERY_SLOW, FULL, READ_ONLY, WRITE_ERRORS, SYNC_ERRORS -> true;
      default -> false;
    };
  }

  /// Whether the server may not notice the fault until it next verifies its files.
  public boolean isLatent() {
    return this == READ_ERRORS || this == ROTTEN_LOG_MIDDLE || this == ROTTEN_CLOSED_SEGMENT;
  }

  /// Injects the fault until [FaultyDisk#heal]. If that kills the server, launches it again without
  /// waiting.
  public void inject(Node server, Random random) {
    FaultyDisk disk = FaultyDisk.of(server);
    switch (this) {
      case HUNG_SYNCS -> disk.delaySyncs(FaultyDisk.FOREVER);
      case HUNG ->
          disk.delay(FaultyDisk.FOREVER, Call.OPEN, Call.READ, Call.WRITE, Call.SYNC, Call.MODIFY);
      case SLOW -> disk.delaySyncs(Duration.ofMillis(300));
      case VERY_SLOW -> disk.delaySyncs(Duration.ofSeconds(2));
      case FULL -> disk.fail(FaultyDisk.ENOSPC, Call.ALLOCATE, Call.FREE_SPACE);
      case READ_ONLY -> disk.fail(FaultyDisk.EROFS, Call.WRITE, Call.MODIFY);
      case WRITE_ERRORS -> disk.fail(FaultyDisk.EIO, Call.WRITE);
      case SYNC_ERRORS -> disk.fail(FaultyDisk.EIO, Call.SYNC);
      case READ_ERRORS -> disk.fail(FaultyDisk.EIO, Call.READ);
      case UNREADABLE_LOG -> restart(server, () -> disk.failReadsOf("/current/log_"));
      case LOST_WRITES -> cutPower(server, PowerCut.LOSES_WRITES, random);
      case TORN_WRITES -> cutPower(server, PowerCut.TEARS_WRITES, random);
      case REORDERED_WRITES -> cutPower(server, PowerCut.REORDERS_WRITES, random);
      case ROTTEN_LOG_MIDDLE, ROTTEN_CLOSED_SEGMENT -> flipBits(server, random, Call.READ);
      // A server may overwrite these without reading them.
      case FLIPPED_PROGRESS, FLIPPED_SERVER_METADATA ->
          restart(server, () -> flipBits(server, random, Call.READ, Call.WRITE));
      default -> restart(server, () -> flipBits(server, random, Call.READ));
    }
  }

  /// Waits until the injected fault has delayed or failed a call, or the server has used the
  /// damaged file.
  ///
  /// @throws AssertionError if that does not happen
  public void awaitReached(Node server) {
    Await.until(
        TimeLimits.HANG,
        () -> FaultyDisk.of(server).hits() > 0,
        () -> server.settings().name() + " reaches the fault " + this + server.tail());
  }

  /// Waits until the log no longer has the segment that a `ROTTEN` fault has damaged. Returns at
  /// once for other faults.
  public void awaitRewritten(Node server) {
    if (isLatent() && !files().isEmpty()) {
      Await.until(
          TimeLimits.HANG,
          () ->
              server.files("raft/[^/]+/current/log_.*").stream()
                  .noneMatch(FaultyDisk.of(server)::isWatched),
          () -> server.settings().name() + " replaces the damaged segment" + server.tail());
    }
  }

  private void flipBits(Node server, Random random, Call... reachedBy) {
    files().forEach(file -> FaultyDisk.of(server).watch(file.flipBit(server, random), reachedBy));
  }

  private static void cutPower(Node server, PowerCut cut, Random random) {
    cut.inject(List.of(server), random);
    server.launch();
  }

  private static void restart(Node server, Runnable meanwhile) {
    server.kill();
    meanwhile.run();
    server.launch();
  }
}
