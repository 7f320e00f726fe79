package org.consulkv.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.engine.safety.SafetySnapshots.Cause.DELETE;
import static org.consulkv.server.engine.safety.SafetySnapshots.Cause.RESTORE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class SafetySnapshotFilesTest {
  @TempDir Path folder;

  private final VirtualTime time = new VirtualTime();
  private long stateBytes = 100;

  /// Zeros after the end of the archive, which make its file larger.
  private int padding;

  private SafetySnapshotFiles start() {
    return new SafetySnapshotFiles(
        folder,
        out -> {
          out.write(ScheduledSnapshotsTest.archive("the state"));
          out.write(new byte[padding]);
        },
        () -> stateBytes,
        time,
        time,
        Runnable::run);
  }

  @Test
  void aRepeatNeverEvictsTheFirstOfASeriesAlsoAfterARestart() throws IOException {
    Path restore = start().save(RESTORE).getLast();
    Path first = start().save(DELETE).getLast();
    for (int i = 0; i < 20; i++) {
      time.advance(Duration.ofMinutes(30));
      try (var files = start()) {
        var saved = files.save(DELETE);
        assertThat(saved).hasSize(2).startsWith(first);
        assertThat(files.paths()).contains(restore).containsAll(saved).hasSizeLessThanOrEqualTo(4);
      }
    }
  }

  @Test
  void keepsTheOldestTheLargestAndTheNewestOfManySeries() throws IOException {
    SafetySnapshotFiles files = start();
    Path oldest = files.save(DELETE).getLast();
    padding = 100;
    Path largest = files.save(DELETE).getLast();
    padding = 0;
    for (int i = 0; i < 20; i++) {
      time.advance(Duration.ofHours(2));
      Path first = files.save(DELETE).getLast();
      Path repeat = files.save(DELETE).getLast();
      assertThat(files.paths()).contains(oldest, largest, first, repeat).hasSizeLessThan(6);
    }
  }

  @Test
  void deletesFilesAfterThreeDaysAndUnfinishedOnesAtOnce() throws IOException {
    SafetySnapshotFiles files = start();
    Path saved = files.save(DELETE).getLast();
    Files.writeString(Path.of(saved + ".tmp"), "left by a crash");

    time.advance(Duration.ofHours(71));
    assertThat(files.paths()).containsExactly(saved);
    time.advance(Duration.ofMinutes(61));
    assertThat(files.paths()).isEmpty();
  }

  @Test
  void leavesTheLastSpaceOfTheDiskToTheLog() throws IOException {
    stateBytes = Files.getFileStore(folder).getTotalSpace();
    SafetySnapshotFiles files = start();

    assertThatThrownBy(() -> files.save(DELETE)).hasMessageContaining("too little free space");
    assertThat(files.paths()).isEmpty();
  }
}
