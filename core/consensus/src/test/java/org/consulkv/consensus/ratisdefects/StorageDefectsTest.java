package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.consulkv.consensus.ratisdefects.Messages.commands;
import static org.consulkv.consensus.ratisdefects.Messages.granted;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.await;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.fixed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Defects after a crash, damage or a failed write.
class StorageDefectsTest {
  private static final String SEGMENT = "current/log_inprogress_0";

  @TempDir Path directory;
  private UnmodifiedRatis ratis;

  @BeforeEach
  void create() {
    ratis = new UnmodifiedRatis(directory);
  }

  @AfterEach
  void close() throws IOException {
    ratis.close();
  }

  @Test
  void silentlyDropsAllEntriesAfterADamagedLength() throws IOException {
    byte[] segment = writeLog(3);
    int first = SegmentedRaftLogFormat.getHeaderLength();
    int second = first + 1 + segment[first] + Integer.BYTES;
    segment[second] |= (byte) 0x80; // the next byte becomes part of the length
    Files.write(ratis.file(SEGMENT), segment);

    String fixed = fixed("the search for intact entries after damage in LogFiles");
    assertThatCode(ratis::start).as(fixed).doesNotThrowAnyException();
    assertThat(ratis.log().getLastEntryTermIndex()).as(fixed).isEqualTo(TermIndex.valueOf(1, 0));
  }

  @Test
  void doesNotStartAfterItsBufferLimitWasLowered() throws IOException {
    var _ = writeLog(1);
    Log.Appender.setBufferByteLimit(ratis.properties, SizeInBytes.valueOf(16));

    assertThat(catchThrowable(ratis::start))
        .as(fixed("the length of the longest entry in LogFiles"))
        .hasStackTraceContaining("MAX_OP_SIZE");
  }

  @Test
  void waitsForItsEvictionThreadWhileItHoldsTheLockOfTheLog() throws IOException {
    Log.setSegmentCacheSizeMax(ratis.properties, SizeInBytes.valueOf(1));
    ratis.start();
    ratis.append(commands(0, 0));
    var log = (SegmentedRaftLog) ratis.log();
    Thread eviction = ratis.threads("cacheEviction").getFirst();
    var closing =
        new FutureTask<>(() -> {
          try (var _ = log.writeLock()) {
            var _ = log.appendEntry(Messages.command(2, 1)); // a new segment starts an eviction
            await("the eviction waits for the lock", () -> isIn(eviction, "writeLock"));
            log.close();
          }
          return true;
        });
    Thread closer = Thread.ofPlatform().start(closing);

    await("the close waits or ends", () -> closing.isDone() || isIn(closer, "join"));
    try {
      assertThat(closing).as(fixed("CacheEviction")).failsWithin(100, TimeUnit.MILLISECONDS);
      assertThat(isIn(closer, "join") && isIn(eviction, "writeLock")).isTrue();
    } finally {
      closer.interrupt();
    }
  }

  private static boolean isIn(Thread thread, String method) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals(method));
  }

  @Test
  void doesNotStartAfterAnUnfinishedWrite() throws IOException {
    byte[] segment = writeLog(3);
    // The end of the last entry did not reach the preallocated file.
    Files.write(
        ratis.file(SEGMENT), Arrays.copyOf(Arrays.copyOf(segment, segment.length - 8), 4096));

    assertThat(catchThrowable(ratis::start))
        .as(fixed("the truncation of an unfinished write in LogFiles"))
        .hasRootCauseInstanceOf(ChecksumException.class);
  }

  @Test
  void cannotAppendToALogThatEndsBeforeTheSnapshot() throws IOException {
    var _ = writeLog(3);
    Files.write(ratis.file("sm/snapshot.1_10"), new byte[] {1});
    ratis.start();

    assertThat(catchThrowable(() -> ratis.append(commands(11, 11))))
        .as(fixed("the deletion of a log that ends before the snapshot in LogFiles"))
        .hasRootCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void writesNothingMoreAfterOneFailedWrite() throws IOException {
    ratis.start();
    ratis.machine.onFlush = () -> CompletableFuture.failedFuture(new IOException("disk full"));
    assertThatThrownBy(() -> ratis.append(commands(0, 0))).hasRootCauseMessage("disk full");

    ratis.machine.onFlush = () -> CompletableFuture.completedFuture(null);

    assertThat(catchThrowable(() -> ratis.append(commands(0, 1))))
        .as(fixed("the restart after a failed write in RatisSupervisor"))
        .hasRootCauseMessage("disk full");
  }

  /// Ratis combines the syncs of the log and of the state machine, and treats their failures alike.
  @Test
  void acknowledgesEntriesWhoseAsynchronousSyncFailed() throws IOException {
    Log.setAsyncFlushEnabled(ratis.properties, true);
    Log.StateMachineData.setSync(ratis.properties, false);
    ratis.start();
    ratis.machine.onFlush = () -> CompletableFuture.failedFuture(new IOException("sync failed"));

    assertThatCode(() -> ratis.append(commands(0, 0)))
        .as(fixed("the warning against Log.setAsyncFlushEnabled in RatisSettings"))
        .doesNotThrowAnyException();
  }

  @Test
  void staysACandidateWithoutAnElectionAfterItCouldNotStoreItsVote() throws IOException {
    Rpc.setFirstElectionTimeoutMin(
        ratis.properties, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS));
    Rpc.setFirstElectionTimeoutMax(
        ratis.properties, TimeDuration.valueOf(200, TimeUnit.MILLISECONDS));
    ratis.transport.onVote =
        request -> {
          Files.createDirectories(ratis.file("current/raft-meta.tmp")); // prevents the next write
          return granted(request);
        };
    ratis.start();
    DivisionInfo info = ratis.division().getInfo();
    await("the election has begun", () -> info.getCurrentTerm() > 0);

    String fixed = fixed("the check for a leader in RatisLauncher.restart");
    await(
        fixed,
        () ->
            ratis.threads("LeaderElection").isEmpty() && ratis.threads("FollowerState").isEmpty());
    assertThat(info.isCandidate()).as(fixed).isTrue();
  }

  @Test
  void repliesInATermThatItCouldNotStore() throws IOException {
    ratis.start();
    ratis.append(commands(0, 0));
    Path obstacle = Files.createDirectory(ratis.file("current/raft-meta.tmp"));
    assertThatThrownBy(() -> ratis.append(Messages.entries(2)))
        .hasMessageContaining("raft-meta.tmp");
    Files.delete(obstacle);

    ratis.append(Messages.entries(2, Messages.command(1, 1)));

    assertThat(Files.readAllLines(ratis.file("current/raft-meta")))
        .as(fixed("Elections.saveTerm, unless the copy of the term still needs it"))
        .contains("term=1");
  }

  /// Returns the segment that a server has written and closed.
  private byte[] writeLog(int entries) throws IOException {
    try (var earlier = new UnmodifiedRatis(directory)) {
      earlier.start();
      earlier.append(commands(0, entries - 1));
    }
    return Files.readAllBytes(ratis.file(SEGMENT));
  }
}
