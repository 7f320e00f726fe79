package org.consulkv.environment.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.consulkv.environment.AgentException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataDirectoryTest {
  @TempDir Path folder;

  @Test
  void closesAnExistingLogToOtherUsers() throws IOException {
    try (DataDirectory data = DataDirectory.open(folder)) {
      Files.createDirectory(data.raft());
      Files.setPosixFilePermissions(data.raft(), PosixFilePermissions.fromString("rwxr-xr-x"));
      data.protectRaft();
      assertThat(Files.getPosixFilePermissions(data.raft()))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
  }

  @ParameterizedTest
  @CsvSource({"rwxrwx---,true", "rwxrwxrwx,true", "rwx------,false"})
  void usesALogWhoseModeItCannotChangeAndReportsIfItIsOpen(String mode, boolean isOpen)
      throws IOException {
    DataDirectory.Chmod refused =
        (path, _) -> {
          throw new FileSystemException(path.toString(), null, "Operation not permitted");
        };
    DataDirectory.Chmod ignored = (_, _) -> {};
    try (DataDirectory data = DataDirectory.open(folder)) {
      Files.createDirectory(data.raft());
      Files.setPosixFilePermissions(data.raft(), PosixFilePermissions.fromString(mode));

      assertThat(data.protectRaft(refused).isPresent()).isEqualTo(isOpen);
      assertThat(data.protectRaft(ignored).isPresent()).isEqualTo(isOpen);
      assertThat(data.protectRaft(Files::setPosixFilePermissions)).isEmpty();
    }
  }

  @Test
  void isCreatedWhenItIsMissing() {
    Path path = folder.resolve("a/b");
    try (DataDirectory _ = DataDirectory.open(path)) {
      assertThat(path).isDirectory();
    }
  }

  @Test
  void rejectsTheFormatOfALaterRelease() throws IOException {
    Files.writeString(folder.resolve("format-version"), "2\n");
    assertThatThrownBy(() -> DataDirectory.open(folder))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining("has format version 2 of a later release");
    Files.writeString(folder.resolve("format-version"), "1\n");
    DataDirectory.open(folder).close();
  }

  @Test
  void rejectsASecondAgent() {
    try (DataDirectory _ = DataDirectory.open(folder)) {
      assertThatThrownBy(() -> DataDirectory.open(folder))
          .isInstanceOf(AgentException.class)
          .hasMessageContaining(folder + "\" is in use by another agent");
    }
    DataDirectory.open(folder).close();
  }

  @Test
  void rejectsAFile() throws IOException {
    Path file = Files.createFile(folder.resolve("x"));
    assertThatThrownBy(() -> DataDirectory.open(file))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining("is not a directory");
  }
}
