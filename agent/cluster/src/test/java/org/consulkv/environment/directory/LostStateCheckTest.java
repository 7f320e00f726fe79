package org.consulkv.environment.directory;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.environment.AgentException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LostStateCheckTest {
  @TempDir Path folder;

  private void check() {
    try (DataDirectory directory = DataDirectory.open(folder)) {
      LostStateCheck.requireUsable(directory);
    }
  }

  @Test
  void acceptsAnEmptyDirectory() {
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @Test
  void acceptsTheDirectoryOfAClientAgent() throws IOException {
    Files.writeString(folder.resolve("node-id"), "07e9cb75-0de7-44db-92a9-67e2bfe5ab59");
    Files.createDirectories(folder.resolve("serf"));
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft/raft.db", "raft/wal/wal-meta.db", "raft/snapshots/2-5-1/state.bin"})
  void refusesTheStateOfHashiCorpConsulAndSaysHowToMigrate(String name) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "state");
    assertThatThrownBy(this::check)
        .isInstanceOf(AgentException.class)
        .hasMessageContaining(folder.toString())
        .hasMessageContaining("consul snapshot save")
        .hasMessageContaining("consul snapshot restore")
        .hasMessageContaining("consul migrate follow");
  }

  @Test
  void refusesADirectoryWhoseLogWasDeleted() throws IOException {
    Files.writeString(folder.resolve("server_metadata.json"), "{\"last_seen_unix\":1}");
    Files.createDirectories(folder.resolve("raft"));
    assertThatThrownBy(this::check)
        .isInstanceOf(AgentException.class)
        .hasMessageContaining("its log in")
        .hasMessageContaining("move it away");
  }

  /// A voter with an older copy of its log helps to elect a leader that lacks acknowledged writes.
  @Test
  void advisesABackupOnlyForTheOnlyServer() throws IOException {
    Files.writeString(folder.resolve("server_metadata.json"), "{\"last_seen_unix\":1}");
    assertThatThrownBy(this::check)
        .hasMessageContaining("from a backup only if this is the only server");
  }
}
