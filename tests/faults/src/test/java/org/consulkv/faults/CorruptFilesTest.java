package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.faults.node.FileCorruption;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.IndexedWrites;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@FaultTier
class CorruptFilesTest {
  private static final int VALUE_BYTES = 100;
  private static final String OPEN_SEGMENT = "raft/.*/log_inprogress_\\d+";
  private static final String SNAPSHOT = "raft/.*/snapshot\\.\\d+_\\d+";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Node node;
  private IndexedWrites keys;

  @BeforeEach
  void writeSomeKeys() {
    NodeSettings settings =
        NodeSettings.alone(folder)
            .with("raft_snapshot_threshold", "100")
            .with("raft_snapshot_interval", "\"1s\"")
            .with("raft_trailing_logs", "1");
    node = new Node(settings).start();
    keys = new IndexedWrites(node, VALUE_BYTES);
    keys.write(50);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void startsWithATruncatedLog() {
    for (int bytes : TestScale.isLong() ? List.of(1, 3, 20, 90, 500) : List.of(3, 500)) {
      node.kill();
      Path log = openSegment();
      FileCorruption.truncate(log, FileCorruption.usedBytes(log) - bytes);

      node.start();

      int held = keys.stored();
      assertThat(held).isBetween(keys.written() - entriesIn(bytes), keys.written() - 1);
      keys.continueAfter(held);
      keys.write(20);
    }
    assertKeepsAllKeysAfterARestart();
  }

  @Test
  void startsWithoutADamagedLastEntry() {
    for (int bytes : TestScale.isLong() ? List.of(1, 4, 60) : List.of(4)) {
      node.kill();
      Path log = openSegment();
      FileCorruption.garble(log, FileCorruption.usedBytes(log) - bytes, bytes, bytes);

      node.start();

      assertThat(keys.stored()).isEqualTo(keys.written() - 1);
      keys.continueAfter(keys.written() - 1);
      keys.write(20);
    }
    assertKeepsAllKeysAfterARestart();
  }

  @Test
  void startsWithoutALastEntryOfWhichABlockIsMissing() {
    node.kill();
    Path log = openSegment();
    FileCorruption.blank(log, FileCorruption.usedBytes(log) - 60, 30);

    node.start();

    assertThat(keys.stored()).isEqualTo(keys.written() - 1);
  }

  @Test
  void refusesToStartWithALogThatIsDamagedInTheMiddle() throws IOException {
    node.kill();
    Path log = openSegment();
    byte[] whole = Files.readAllBytes(log);
    for (double place : TestScale.isLong() ? List.of(0.1, 0.5, 0.8) : List.of(0.5)) {
      FileCorruption.garble(log, (long) (FileCorruption.usedBytes(log) * place), 8, 1);

      assertRefusesToStartNaming(log);
      Files.write(log, whole);
    }
    node.start();
    assertThat(keys.stored()).isEqualTo(keys.written());
  }

  @Test
  void refusesToStartWithoutALogFile() throws IOException {
    node.kill();
    Path log = openSegment();
    Files.delete(log);

    assertRefusesToStartNaming(node.settings().dataDir());
  }

  @Test
  void startsCompleteOrNotAtAllIfAllSnapshotsAreDamaged() {
    takeSnapshots();
    node.kill();
    for (Path snapshot : node.files(SNAPSHOT)) {
      FileCorruption.garble(snapshot, FileCorruption.usedBytes(snapshot) / 2, 8, 1);
    }

    assertStartsCompleteOrNotAtAll(node.settings().dataDir());
  }

  @Test
  void startsCompleteOrNotAtAllIfAllSnapshotsAreMissing() throws IOException {
    takeSnapshots();
    node.kill();
    for (Path snapshot : node.files(SNAPSHOT)) {
      Files.delete(snapshot);
    }

    assertStartsCompleteOrNotAtAll(node.settings().dataDir());
  }

  @Test
  void startsCompleteOrNotAtAllIfTheNewestSnapshotIsDamaged() {
    takeSnapshots();
    node.kill();
    Path newest = node.files(SNAPSHOT).getLast();
    FileCorruption.truncate(newest, FileCorruption.usedBytes(newest) / 2);

    assertStartsCompleteOrNotAtAll(newest);
  }

  private void takeSnapshots() {
    for (int count = 1; count <= 2; count++) {
      List<Path> before = node.files(SNAPSHOT);
      keys.write(120);
      Await.until(
          TimeLimits.HANG,
          () -> !node.files(SNAPSHOT).equals(before),
          () -> "a snapshot is written" + node.tail());
    }
    // A graceful stop closes the log segment, so that it can be deleted after the next snapshot.
    node.terminate();
    node.start();
    keys.write(120);
    keys.write(10);
  }

  private Path openSegment() {
    return node.files(OPEN_SEGMENT).getLast();
  }

  private void assertKeepsAllKeysAfterARestart() {
    node.kill();
    node.start();
    assertThat(keys.stored()).isEqualTo(keys.written());
  }

  private void assertRefusesToStartNaming(Path file) {
    int before = node.log().length();
    node.launch();

    assertThat(node.awaitExit()).isEqualTo(1);
    assertThat(node.log().substring(before)).contains(file.toString());
  }

  private void assertStartsCompleteOrNotAtAll(Path named) {
    int before = node.log().length();
    node.launch();
    if (node.servesOrEnds()) {
      assertThat(keys.stored()).isEqualTo(keys.written());
    } else {
      assertThat(node.awaitExit()).isEqualTo(1);
      assertThat(node.log().substring(before)).contains(named.toString());
    }
  }

  /// Number of entries that a truncation by this many bytes can affect: each is longer than its
  /// value.
  private static int entriesIn(int bytes) {
    return 1 + bytes / VALUE_BYTES;
  }
}
