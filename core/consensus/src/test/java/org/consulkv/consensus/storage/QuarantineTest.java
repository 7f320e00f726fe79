package org.consulkv.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuarantineTest {
  private final VirtualTime time = new VirtualTime();

  @TempDir Path directory;
  private Quarantine quarantine;

  @BeforeEach
  void create() {
    quarantine = new Quarantine(directory, time);
  }

  @Test
  void allowsRepairsAgainWhenTheOldestIsADayOld() throws IOException {
    for (int repair = 0; repair < Quarantine.REPAIRS_PER_DAY; repair++) {
      assertThat(quarantine.refusal()).isEmpty();
      assertThat(quarantine.newFolder()).exists();
      time.advance(Duration.ofHours(1));
    }
    assertThat(quarantine.refusal()).isPresent();

    time.advance(Duration.ofHours(24 - Quarantine.REPAIRS_PER_DAY));

    assertThat(quarantine.refusal()).isEmpty();
  }

  @Test
  void deletesOldRepairsButNoFilesOfTheOperator() throws IOException {
    Path old = quarantine.newFolder();
    Path folder = Files.createDirectory(old.resolveSibling("keep"));
    Path file = Files.createFile(old.resolveSibling("1"));
    time.advance(Duration.ofDays(1));

    quarantine.empty();

    assertThat(old).doesNotExist();
    assertThat(folder).exists();
    assertThat(file).exists();
  }
}
