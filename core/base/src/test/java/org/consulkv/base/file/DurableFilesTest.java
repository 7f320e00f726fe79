package org.consulkv.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Power failures are tested on a disk image, in the module `faults`.
class DurableFilesTest {
  @TempDir Path directory;

  @Test
  void createsTheDirectoriesAboveAFile() throws IOException {
    Path file = directory.resolve("a/b/c");
    DurableFiles.write(file, "text");
    assertThat(file).hasContent("text");
  }

  @Test
  void keepsThePreviousFileWhenTheNewOneCannotBeWritten() throws IOException {
    Path file = directory.resolve("file");
    DurableFiles.write(file, "old");
    assertThatThrownBy(() ->
            DurableFiles.write(
                file,
                out -> {
                  out.write("half".getBytes(java.nio.charset.StandardCharsets.UTF_8));
                  out.flush();
                  throw new IOException("no space left");
                }))
        .hasMessage("no space left");
    assertThat(file).hasContent("old");
    assertThat(directory).isDirectoryNotContaining("glob:**" + DurableFiles.TEMPORARY_SUFFIX);
  }

  @Test
  void replacesTheTemporaryFileOfAnEarlierCrash() throws IOException {
    Path file = directory.resolve("file");
    Files.writeString(
        directory.resolve("file" + DurableFiles.TEMPORARY_SUFFIX), "a long beginning");
    DurableFiles.write(file, "new");
    assertThat(file).hasContent("new");
  }

  @Test
  void createsASecretWithoutAccessForOthers() throws IOException {
    Path file = directory.resolve("file");
    DurableFiles.createSecret(file).close();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void makesSecretsReadableOnlyByTheirOwner() throws IOException {
    Path file = directory.resolve("file");
    DurableFiles.write(file, "readable by all");
    DurableFiles.writeSecret(file, "key");
    assertThat(file).hasContent("key");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void deletesAFileThatMayBeMissing() throws IOException {
    Path file = directory.resolve("file");
    DurableFiles.write(file, "text");
    DurableFiles.delete(file);
    DurableFiles.delete(file);
    assertThat(file).doesNotExist();
  }

  @Test
  void writesForAVirtualThreadOnAPlatformThreadAndPassesOnItsFailure(@TempDir Path place) {
    var write =
        new FutureTask<>(() -> {
          DurableFiles.write(
              place.resolve("file"),
              _ -> {
                throw new IOException("virtual: " + Thread.currentThread().isVirtual());
              });
          return true;
        });
    Thread.startVirtualThread(write);
    assertThatThrownBy(write::get)
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessage("virtual: false");
  }
}
