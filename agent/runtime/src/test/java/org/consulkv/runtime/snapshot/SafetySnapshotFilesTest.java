package org.consulkv.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.engine.safety.SafetySnapshots.Cause.DELETE;
import static org.consulkv.server.engine.safety.SafetySnapshots.Cause.RESTORE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class SafetySnapshotFilesTest {
  @TempDir Path folder;

  private final VirtualTime time = new VirtualTime();
  private long stateBytes = 100;

  private SafetySnapshotFiles start() {
    return new SafetySnapshotFiles(
        folder.resolve("safety-snapshots"),
        out -> out.write(ScheduledSnapshotsTest.archive("the state")),
        () -> stateBytes,
        time,
        time,
        Runnable::run);
  }

  @Test
  void refusesAFileBeyondTheBudgetAndEvictsNone() throws IOException {
    SafetySnapshotFiles files = start();
    List<Path> saved = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      saved.add(files.save(i % 3 == 0 ? RESTORE : DELETE, true));
    }
    try (var sparse = new RandomAccessFile(saved.getFirst().toFile(), "rw")) {
      sparse.setLength(Files.getFileStore(folder).getUsableSpace() / 2);
    }

    assertThatThrownBy(() -> files.save(DELETE, true)).hasMessageContaining("no room");
    assertThat(files.paths()).isEqualTo(saved);
  }

  @Test
  void reservesHalfOfTheBudget() throws IOException {
    SafetySnapshotFiles files = start();
    try (var sparse = new RandomAccessFile(files.save(DELETE, false).toFile(), "rw")) {
      sparse.setLength(Files.getFileStore(folder).getUsableSpace() / 4);
    }

    assertThatThrownBy(() -> files.save(DELETE, false)).hasMessageContaining("reserved");
    assertThat(files.save(RESTORE, true)).exists();
  }

  @Test
  void countsTheAgeAcrossRestartsWhateverTheWallClockSays() throws IOException {
    Path saved;
    try (var files = start()) {
      saved = files.save(DELETE, true);
      time.advance(Duration.ofHours(2));
      assertThat(files.renew(saved)).isTrue();
      time.advance(Duration.ofHours(1));
    }
    time.moveWallClock(Duration.ofDays(400));

    try (var files = start()) {
      time.advance(Duration.ofHours(70));
      assertThat(saved).exists();
      time.advance(Duration.ofMinutes(62));
      assertThat(saved).doesNotExist();
      assertThat(files.renew(saved)).isFalse();
    }
  }

  @Test
  void deletesFilesAfterThreeDaysAndUnfinishedOnesAtOnce() throws IOException {
    SafetySnapshotFiles files = start();
    Path saved = files.save(DELETE, true);
    Files.writeString(Path.of(saved + ".tmp"), "left by a crash");

    time.advance(Duration.ofHours(71));
    assertThat(files.paths()).containsExactly(saved);
    time.advance(Duration.ofMinutes(61));
    assertThat(files.paths()).isEmpty();
  }

  @Test
  void aJumpOfTheWallClockDeletesNothing() throws IOException {
    SafetySnapshotFiles files = start();
    var _ = files.save(DELETE, true);

    time.moveWallClock(Duration.ofDays(4));
    time.advance(Duration.ofMinutes(2));

    assertThat(files.paths()).hasSize(1);
  }

  @Test
  void leavesTheLastSpaceOfTheDiskToTheLog() throws IOException {
    stateBytes = Files.getFileStore(folder).getTotalSpace();
    SafetySnapshotFiles files = start();

    assertThatThrownBy(() -> files.save(DELETE, true)).hasMessageContaining("no room");
    assertThat(files.paths()).isEmpty();
  }
}
