package org.consulkv.consensus.storage;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@IntegrationTier
class DiskSpaceGuardTest {
  private static final String MEGABYTE = "x".repeat(1 << 20);

  @TempDir Path directory;

  private RestartableLog server;
  private boolean mounted;

  @BeforeEach
  void prepare() {
    server = new RestartableLog(directory);
  }

  @AfterEach
  void close() throws Exception {
    server.close();
    if (mounted) {
      runCommand("umount", "-l", directory.toString()); // a server may still be starting
    }
  }

  @Test
  void refusesWritesBeforeTheDiskIsFullAndAcceptsThemOnceThereIsSpace() throws IOException {
    var free = new AtomicLong(Long.MAX_VALUE);
    server.with(new DiskSpaceGuard(directory, free::get)).open();
    server.commit("a");
    free.set(DiskSpaceGuard.RESERVED_BYTES);
    assertThat(RestartableLog.reasonOf(server.propose("b"))).isEqualTo(Reason.STORAGE);
    assertThat(server.log().readBarrier()).as("reads are answered").isCompleted();
    free.set(Long.MAX_VALUE);
    assertThat(server.commit("c")).isEqualTo(2);
  }

  @Test
  void measuresForAnEntryUnlessItHasJustFoundAmpleSpace() {
    var free = new AtomicLong(3L << 30);
    var guard = new DiskSpaceGuard(directory, free::get, Long.MAX_VALUE / 2);
    guard.reserveEntry(1);
    free.set(DiskSpaceGuard.RESERVED_BYTES + 10);

    guard.reserveEntry(1L << 30);
    assertThatThrownBy(() -> guard.reserveEntry(3L << 29)).isInstanceOf(LogException.class);
    guard.reserveEntry(10);
    free.set(0);
    assertThatThrownBy(() -> guard.reserveEntry(1)).isInstanceOf(LogException.class);
  }

  @Test
  void reportsAFullDiskWhenTheLogIsOpened() {
    server.with(new DiskSpaceGuard(directory, () -> 1000));
    assertThatThrownBy(server::open)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no space left in " + directory)
        .hasMessageContaining("1000 bytes are free");
  }

  @Test
  void logAcceptsWritesAgainAfterASegmentCouldNotBeCreated() throws IOException {
    server
        .with(
            TestLogConfig.withLimits(server.config(), LogLimits.DEFAULT.withCommandBytes(8 << 20)))
        .open();
    server.commit(MEGABYTE.repeat(8)); // the next one like it starts a segment, at entry 2
    Path obstacle = server.current().resolve("log_inprogress_2");
    Files.createSymbolicLink(obstacle, directory.resolve("missing").resolve("folder"));

    assertThat(RestartableLog.reasonOf(server.propose(MEGABYTE.repeat(8))))
        .isEqualTo(Reason.STORAGE);
    assertThat(server.log().readBarrier()).as("reads are answered").isCompleted();
    assertThat(server.log().status().leads()).isTrue();
    Files.deleteIfExists(obstacle);

    assertThat(commitEventually("c")).isEqualTo(2);
    server.reopen();
    assertThat(server.stateMachine().commands()).hasSize(2).endsWith("c");
  }

  @Test
  @ProcessTier
  void keepsEveryAcknowledgedWriteWhenTheDiskIsFull() throws Exception {
    mountSmallDisk();
    server.with(DiskSpaceGuard.of(directory)).open();
    long written = writeUntilRefused();
    assertThat(server.log().readBarrier()).as("reads are answered").isCompleted();

    runCommand("mount", "-o", "remount,size=128m", directory.toString());
    assertThat(server.commit("after")).isEqualTo(written + 1);
    server.reopen();
    assertThat(server.stateMachine().commands()).hasSize((int) written + 1).endsWith("after");
  }

  @Test
  @ProcessTier
  void keepsEveryAcknowledgedWriteWhenRatisRunsOutOfSpace() throws Exception {
    mountSmallDisk();
    server.open(); // with a guard that sees no limit
    var leadership = new ArrayList<Boolean>();
    server.log().onLeadership(leadership::add);
    long written = writeUntilRefused();
    assertThat(server.log().readBarrier()).as("reads are answered").isCompleted();
    assertThat(server.log().status().leads()).isTrue();

    runCommand("mount", "-o", "remount,size=128m", directory.toString());
    assertThat(commitEventually("after")).isEqualTo(written + 1);
    server.reopen();
    assertThat(server.stateMachine().commands()).hasSize((int) written + 1).endsWith("after");
    assertThat(leadership).as("it leads until it is closed").startsWith(true);
    assertThat(leadership.subList(1, leadership.size())).doesNotContain(true);
  }

  /// The entries of these writes may be complete on the disk. The process ends before the
  /// supervisor could start Ratis again.
  @Test
  @ProcessTier
  void neverAppliesWritesThatFailedWithAStorageError() throws Exception {
    mountSmallDisk();
    server.with(new DiskSpaceGuard(directory, DiskSpaceGuardTest::noneForTheSupervisor)).open();
    long written = writeUntilRefused();
    server.close();
    runCommand("mount", "-o", "remount,size=128m", directory.toString());
    server.with(DiskSpaceGuard.of(directory)).open();
    assertThat(server.stateMachine().commands()).hasSize((int) written);
  }

  private static long noneForTheSupervisor() {
    return Thread.currentThread().getName().equals("raft-supervisor") ? 0 : Long.MAX_VALUE;
  }

  @Test
  @ProcessTier
  void writesFailWithAStorageErrorWhileTheServerCannotStoreItsVote() throws Exception {
    mountSmallDisk();
    var starts = new AtomicInteger();
    server
        .with(new DiskSpaceGuard(directory, () -> countStarts(starts))) // sees no limit
        .open();
    long _ = writeUntilRefused();
    // The server is restarted while it cannot store its vote, which must not cause another error.
    int before = starts.get();
    Await.until(() -> {
      fillDisk();
      return starts.get() > before + 1 || isAccepted("small");
    });
    assertThat(server.log().readBarrier()).as("reads are answered").isCompleted();
    assertThat(server.log().status().leads()).isTrue();
  }

  @Test
  @ProcessTier
  void startsAgainAfterItCouldNotWriteItsVote() throws Exception {
    openWithoutRoomForItsVote();
    server.close();
    runCommand("mount", "-o", "remount,size=128m", directory.toString());
    server.open();
    assertThat(server.commit("after")).isEqualTo(2);
    assertThat(server.stateMachine().commands()).containsExactly("before", "after");
  }

  /// Ratis replaces the file with its term and vote by what it could write of the next one.
  private void openWithoutRoomForItsVote() throws Exception {
    mountSmallDisk();
    server.open(); // without looking at the space that is left
    server.commit("before");
    server.reopen().close();
    fillDisk();
    server.open();
    assertThat(server.current().resolve(RaftMetadataBackup.VOTE_FILE)).isEmptyFile();
  }

  /// Returns how many of 60 large commands were acknowledged, and checks that exactly these were
  /// applied.
  private long writeUntilRefused() {
    Map<String, CompletableFuture<Long>> outcomes = new LinkedHashMap<>();
    for (int i = 0; i < 60; i++) {
      String command = i + MEGABYTE;
      outcomes.put(command, server.propose(command));
    }
    Set<String> acknowledged = new HashSet<>();
    List<Throwable> refusals = new ArrayList<>();
    outcomes.forEach((command, outcome) -> {
      try {
        assertThat(outcome.orTimeout(30, SECONDS).join()).isPositive();
        acknowledged.add(command);
      } catch (CompletionException e) {
        refusals.add(e.getCause());
      }
    });
    assertThat(refusals)
        .isNotEmpty()
        .allSatisfy(refusal ->
            assertThat(refusal)
                .isInstanceOfSatisfying(
                    LogException.class, e -> assertThat(e.reason()).isEqualTo(Reason.STORAGE)));
    assertThat(server.stateMachine().commands()).as("commands").hasSameSizeAs(acknowledged);
    assertThat(acknowledged).containsAll(server.stateMachine().commands());
    return acknowledged.size();
  }

  /// Proposes until the command is acknowledged: the server recovers by itself, but not at once.
  private long commitEventually(String command) {
    var outcome = new AtomicLong();
    Await.until(() -> {
      try {
        outcome.set(server.commit(command));
        return true;
      } catch (CompletionException e) {
        assertThat(RestartableLog.reasonOf(e)).isEqualTo(Reason.STORAGE);
        return false;
      }
    });
    return outcome.get();
  }

  /// Fills the rest of the disk.
  private void fillDisk() {
    try (OutputStream rest =
        Files.newOutputStream(
            directory.resolve("filler"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (true) {
        rest.write(new byte[4096]);
      }
    } catch (IOException full) {
      assertThat(full).hasMessageContaining("No space left");
    }
  }

  /// Reports unlimited space and counts how often the supervisor restarts the log.
  private static long countStarts(AtomicInteger starts) {
    if (Thread.currentThread().getName().equals("raft-supervisor")) {
      starts.incrementAndGet();
    }
    return Long.MAX_VALUE;
  }

  private boolean isAccepted(String command) {
    try {
      assertThat(server.commit(command)).isEqualTo(server.stateMachine().commands().size());
      return true;
    } catch (CompletionException e) {
      assertThat(RestartableLog.reasonOf(e)).isEqualTo(Reason.STORAGE);
      return false;
    }
  }

  private void mountSmallDisk() throws Exception {
    assertThat(System.getProperty("user.name")).as("only root can mount").isEqualTo("root");
    runCommand("mount", "-t", "tmpfs", "-o", "size=32m", "none", directory.toString());
    mounted = true;
  }

  private static void runCommand(String... command) throws Exception {
    assertThatCode(
            () -> assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero())
        .doesNotThrowAnyException();
  }
}
