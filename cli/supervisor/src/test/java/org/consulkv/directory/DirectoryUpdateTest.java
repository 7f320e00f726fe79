package org.consulkv.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Only root can give files away. For other users, these tests check only modes.
class DirectoryUpdateTest {
  private static final int NOBODY = 65534;
  private static final String ACCESS = "unix:uid,gid,mode";

  @TempDir private Path root = Path.of("");

  @Test
  void aReplacedFileKeepsItsOwnerGroupAndMode() throws IOException {
    Path file = Files.writeString(root.resolve("a"), "longer");
    Map<String, Object> before = giveAway(file, "640");
    write("a");
    assertThat(file).hasContent("1");
    assertThat(Files.readAttributes(file, ACCESS)).isEqualTo(before);
  }

  @Test
  void aFolderWhoseFilesAreAllExchangedKeepsItsOwnerGroupAndMode() throws IOException {
    Path folder = Files.createDirectory(root.resolve("d"));
    Files.createFile(folder.resolve("old"));
    Map<String, Object> before = giveAway(folder, "710");
    write("d/e/new", "d/old");
    assertThat(Files.readAttributes(folder, ACCESS)).isEqualTo(before);
  }

  @Test
  void aNewFileInheritsTheGroupOfASetgidFolder() throws IOException {
    Map<String, Object> folder = giveAway(Files.createDirectory(root.resolve("d")), "2750");
    write("d/e/new");
    assertThat(Files.getAttribute(root.resolve("d/e/new"), "unix:gid"))
        .isEqualTo(folder.get("gid"));
  }

  private void write(String name, String... deletions) throws IOException {
    new DirectoryUpdate(root, Map.of(name, new byte[] {'1'}), Set.of(deletions), 0b110_000_000)
        .apply();
  }

  private static Map<String, Object> giveAway(Path file, String mode) throws IOException {
    if (Files.getAttribute(file, "unix:uid").equals(0)) {
      Files.setAttribute(file, "unix:uid", NOBODY);
      Files.setAttribute(file, "unix:gid", NOBODY);
    }
    Files.setAttribute(file, "unix:mode", Integer.parseInt(mode, 8));
    return Files.readAttributes(file, ACCESS);
  }
}
