package org.consulkv.consensus.replica;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig.Snapshots;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.storage.DamagedLogException;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.consensus.storage.LogSegment;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.LaterVersionException;
import org.consulkv.ports.LogException;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
@IntegrationTier
class SnapshotSchedulerTest {
  private static final Duration NEVER = Duration.ofDays(1);

  @TempDir Path directory;

  private RestartableLog server;

  @BeforeEach
  void open() throws IOException {
    server = new RestartableLog(directory);
    server.with(TestLogConfig.withSnapshots(server.config(), new Snapshots(10, NEVER, 0))).open();
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void aRestartContinuesFromTheSnapshot() throws IOException {
    List<String> commands = new ArrayList<>(server.commitMany("a", 50));
    compact();
    commands.addAll(server.commitMany("b", 50));
    server.reopen();
    assertThat(server.stateMachine().commands()).isEqualTo(commands);
    assertThat(server.stateMachine().entrySizes().stream().mapToInt(n -> n).sum())
        .as("only commands after the snapshot are applied again")
        .isEqualTo(50);
    assertThat(server.commit("next")).isEqualTo(101);
  }

  @Test
  void truncatesTheLogUpToTheSnapshot() throws IOException {
    String large = "x".repeat(60_000);
    for (int i = 0; i < 5; i++) {
      server.commitMany(large, 100); // 6 MB each, so that segments of 16 MB fill up
    }
    assertThat(firstSegment()).startsWith("log_0-");
    compact();
    assertThat(firstSegment()).doesNotStartWith("log_0-");
    int count = server.stateMachine().commands().size();
    server.reopen();
    assertThat(server.stateMachine().commands()).hasSize(count);
    assertThat(server.commit("next")).isEqualTo(count + 1);
  }

  @Test
  void reportsTheNewestSnapshot() {
    server.commitMany("a", 5);
    assertThat(server.log().status().snapshotIndex()).isZero();
    compact();
    assertThat(server.log().status().snapshotIndex())
        .isEqualTo(server.log().status().appliedIndex());
    assertThat(server.log().status().snapshotTerm()).isEqualTo(1);
  }

  @Test
  void takesASnapshotAfterEnoughCommands() throws IOException {
    server.close();
    server
        .with(
            TestLogConfig.withSnapshots(
                server.config(), new Snapshots(10, Duration.ofMillis(1), 0)))
        .open();
    server.commitMany("a", 100);
    Await.until(() -> server.log().status().snapshotIndex() > 0);
    assertThat(snapshotFiles()).isNotEmpty();
  }

  @Test
  void takesASnapshotAfterEnoughBytes() throws IOException {
    server.close();
    server
        .with(TestLogConfig.withSnapshots(server.config(), new Snapshots(1_000_000, NEVER, 10_000)))
        .open();
    String large = "x".repeat(60_000);
    for (int i = 0; i < 18; i++) {
      server.commitMany(large, 100); // 6 MB each
    }
    Await.until(() -> server.log().status().snapshotIndex() > 0);
    compact();
    assertThat(firstSegment())
        .as("the size of trailing entries is limited")
        .doesNotStartWith("log_0-");
  }

  @Test
  void isNotDueBecauseOfStagedBytesUntilTheyAreUsed() {
    var machine = new RecordingStateMachine();
    var replica = new Replica<>(machine, failure -> fail(failure));
    var scheduler =
        new SnapshotScheduler<>(
            replica,
            new SnapshotFiles(directory),
            new DiskSpaceGuard(directory, () -> Long.MAX_VALUE),
            () -> Snapshots.DEFAULT,
            _ -> CompletableFuture.completedFuture(0L),
            RaftObserver.NONE);
    replica.bytes().add(0, 100 << 20);

    machine.stagedBytes(99 << 20);
    assertThat(scheduler.isDue()).isFalse();

    machine.stagedBytes(0);
    assertThat(scheduler.isDue()).isTrue();
  }

  @Test
  void writesAtMostAKilobyteOfSnapshotsForEachCommand() {
    long threshold = Snapshots.DEFAULT.threshold();
    assertThat(SnapshotScheduler.commandsBetweenSnapshots(threshold, 1_000)).isEqualTo(threshold);
    for (long bytes = 1; bytes < 1L << 40; bytes *= 3) {
      assertThat(bytes / SnapshotScheduler.commandsBetweenSnapshots(threshold, bytes))
          .isLessThanOrEqualTo(1024);
    }
  }

  @Test
  void lowersTheThresholdsOfALargeStateOnlyWhileSnapshotsTakeLittleOfTheTime() {
    long bytes = 1L << 30;
    long tookNanos = SECONDS.toNanos(3);

    long soon = SnapshotScheduler.countedBytes(bytes, tookNanos, SECONDS.toNanos(29));
    long later = SnapshotScheduler.countedBytes(bytes, tookNanos, SECONDS.toNanos(30));

    assertThat(SnapshotScheduler.bytesBetweenSnapshots(soon)).isEqualTo(bytes / 2);
    assertThat(SnapshotScheduler.bytesBetweenSnapshots(later)).isEqualTo(bytes / 8);
  }

  @Test
  void keepsTheLogOfASmallStateShortWhileSnapshotsTakeLittleOfTheTime() {
    long bytes = 12 << 20;
    long second = SECONDS.toNanos(1);

    assertThat(SnapshotScheduler.dueBytes(bytes, second, 10 * second)).isEqualTo(2 << 20);
    assertThat(SnapshotScheduler.dueBytes(bytes, second, 9 * second)).isEqualTo(64 << 20);
    assertThat(SnapshotScheduler.dueBytes(bytes, 0, second)).isEqualTo(64 << 20);
  }

  @Test
  void appliesChangedSettings() throws IOException {
    server.close();
    var settings = new AtomicReference<>(new Snapshots(1_000, NEVER, 1_000));
    server.with(TestLogConfig.withSnapshots(server.config(), settings::get)).open();
    String large = "x".repeat(60_000);
    for (int i = 0; i < 5; i++) {
      server.commitMany(large, 100); // 6 MB each, so that segments of 16 MB fill up
    }
    compact();
    assertThat(firstSegment()).as("all entries are kept").startsWith("log_0-");
    long before = server.log().status().snapshotIndex();

    settings.set(new Snapshots(10, Duration.ofMillis(1), 10));
    server.commitMany("a", 100);
    Await.until(() -> server.log().status().snapshotIndex() > before);
    compact();
    assertThat(firstSegment()).doesNotStartWith("log_0-");
  }

  @Test
  void keepsTwoSnapshots() throws IOException {
    for (int i = 0; i < 4; i++) {
      server.commit("a" + i);
      compact();
    }
    assertThat(snapshotFiles()).hasSize(2);
  }

  @Test
  void skipsADamagedSnapshotIfTheLogHasItsEntries() throws IOException {
    List<String> commands = server.commitMany("a", 50);
    compact();
    server.close();
    flipByte(snapshotFiles().getFirst(), 20);
    server.open();
    assertThat(server.stateMachine().commands()).isEqualTo(commands);
    assertThat(snapshotFiles()).as("the damaged one is set aside").isEmpty();
  }

  @Test
  void keepsTheSnapshotOfALaterReleaseAndDoesNotCallItDamaged() throws IOException {
    server.commit(RecordingStateMachine.OF_A_LATER_RELEASE);
    compact();
    server.close();
    assertThatThrownBy(server::open).isInstanceOf(LaterVersionException.class);
    assertThat(snapshotFiles()).hasSize(1);
  }

  @Test
  void refusesToStartIfANeededSnapshotIsDamaged() throws IOException {
    server.commitMany("a", 50);
    compact();
    server.close();
    Path snapshot = snapshotFiles().getFirst();
    flipByte(snapshot, 20);
    for (Path segment : server.segments()) {
      Files.delete(segment);
    }
    assertThatThrownBy(server::open)
        .isInstanceOf(DamagedLogException.class)
        .hasMessageContaining(snapshot.toString())
        .hasMessageContaining("checksum")
        .hasMessageContaining("from a backup");
  }

  @Test
  void leavesNoFileBehindIfASnapshotCannotBeWritten() throws IOException {
    server.close();
    var free = new AtomicLong(Long.MAX_VALUE);
    server.with(new DiskSpaceGuard(directory, free::get)).open();
    free.set(0);
    assertThatThrownBy(() -> server.log().compact().join())
        .hasCauseInstanceOf(LogException.class)
        .hasMessageContaining("no space left");
    assertThat(snapshotFiles()).isEmpty();
  }

  private void compact() {
    server.log().compact().orTimeout(20, SECONDS).join();
  }

  private String firstSegment() throws IOException {
    return server.segments().stream()
        .map(file -> LogSegment.of(file).orElseThrow())
        .min(Comparator.comparingLong(LogSegment::start))
        .map(segment -> segment.file().getFileName().toString())
        .orElseThrow();
  }

  private List<Path> snapshotFiles() throws IOException {
    if (!Files.isDirectory(server.snapshots())) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(server.snapshots())) {
      return files.filter(file -> !file.toString().endsWith(".damaged")).sorted().toList();
    }
  }

  private static void flipByte(Path file, int position) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= 0x10;
    Files.write(file, bytes);
  }
}
