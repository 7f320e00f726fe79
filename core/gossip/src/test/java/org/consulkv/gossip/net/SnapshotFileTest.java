package org.consulkv.gossip.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.consulkv.gossip.swim.Address;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
  private static final Map<String, Address> FIRST = Map.of("n1", Address.of("10.0.0.1", 8301));
  private static final int MANY = 5000;

  @TempDir Path folder;

  /// Lines are added without being synced.
  @Test
  void opensWhereverItsLastLineWasCut() throws IOException {
    String first = "alive: n1 10.0.0.1:8301\n";
    byte[] whole = (first + "alive: nœud 10.0.0.2:8301\n").getBytes(UTF_8);
    Path path = folder.resolve("snapshot");
    for (int length = first.length(); length < whole.length; length++) {
      Files.write(path, Arrays.copyOf(whole, length));
      try (SnapshotFile file = SnapshotFile.open(path)) {
        assertThat(file.previous().alive()).as("%d bytes", length).isEqualTo(FIRST);
      }
    }
  }

  @Test
  void compactsTheFileOfALargePoolOnlyNowAndThen() throws Exception {
    Path path = folder.resolve("local.snapshot");
    try (SnapshotFile file = SnapshotFile.open(path)) {
      addMembers(file);
      file.add("clock: 1");
      file.add("clock: 2");
    }

    assertThat(Files.readAllLines(path)).hasSizeGreaterThan(MANY).contains("clock: 1", "clock: 2");
  }

  @Test
  void continuesWithTheOldFileIfItCannotBeCompacted() throws Exception {
    Path present = Files.createDirectory(folder.resolve("present"));
    Path moved = folder.resolve("moved");
    try (SnapshotFile file = SnapshotFile.open(present.resolve("local.snapshot"))) {
      Files.move(present, moved);
      Files.createFile(present); // No file can be created below it any more.
      addMembers(file);
      file.add("clock: 7");
    }

    assertThat(Files.readAllLines(moved.resolve("local.snapshot")))
        .contains("alive: n1 10.0.0.1:8301", "clock: 7");
  }

  @Test
  void opensWithoutAUsableFileAndWritesItLater() throws IOException {
    Path path = Files.createDirectory(folder.resolve("local.snapshot"));
    try (SnapshotFile file = SnapshotFile.open(path)) {
      assertThat(file.previous().alive()).isEmpty();
      Files.delete(path);
      file.add("clock: 7");
    }
    assertThat(Files.readAllLines(path)).contains("clock: 7");
  }

  private static void addMembers(SnapshotFile file) {
    for (int i = 1; i <= MANY; i++) {
      file.add("alive: n" + i + " 10.0." + i / 256 + "." + i % 256 + ":8301");
    }
  }
}
