package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.faults.node.Filesystem;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each test changes files on a disk image, copies the image at once and examines the copy, which
/// is what a power failure would have left.
@FaultTier
class DurableFilesPowerCutTest {
  private static final int DISK_MEBIBYTES = 16;

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // by the method below
  private Filesystem disk;

  @BeforeEach
  void mount() {
    disk = Filesystem.inImage(folder.resolve("disk.img"), folder.resolve("disk"), DISK_MEBIBYTES);
  }

  @AfterEach
  void unmount() {
    if (disk != null) {
      disk.close();
    }
  }

  private interface Check {
    void at(Path root) throws IOException;
  }

  private void afterPowerCut(Check check) throws IOException {
    Path copy = folder.resolve("copy.img");
    Filesystem.copyImage(folder.resolve("disk.img"), copy);
    try (Filesystem left = Filesystem.ofImage(copy, folder.resolve("copy"))) {
      check.at(left.root());
    }
  }

  @Test
  void losesAFileThatWasNotSynced() throws IOException {
    DurableFiles.writeUnsynced(disk.root().resolve("file"), out -> out.write('a'));
    afterPowerCut(root -> assertThat(root.resolve("file")).doesNotExist());
  }

  @Test
  void keepsAFileInNewDirectories() throws IOException {
    DurableFiles.write(disk.root().resolve("a/b/file"), "text");
    afterPowerCut(root -> assertThat(root.resolve("a/b/file")).hasContent("text"));
  }

  @Test
  void keepsTheLatestContent() throws IOException {
    Path file = disk.root().resolve("file");
    DurableFiles.write(file, "old");
    DurableFiles.writeSecret(file, "new");
    afterPowerCut(root -> assertThat(root.resolve("file")).hasContent("new"));
  }

  @Test
  void keepsAMovedFileThatWasWrittenByOthers() throws IOException {
    Path written = disk.root().resolve("written");
    Files.writeString(written, "text");
    DurableFiles.move(written, disk.root().resolve("a/file"));
    afterPowerCut(root -> assertThat(root.resolve("a/file")).hasContent("text"));
  }

  @Test
  void aDeletedFileStaysDeleted() throws IOException {
    Path file = disk.root().resolve("file");
    DurableFiles.write(file, "text");
    DurableFiles.delete(file);
    afterPowerCut(root -> assertThat(root.resolve("file")).doesNotExist());
  }
}
