package org.consulkv.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.file.FileTrees;
import org.consulkv.process.CommandError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicDirectoryTest {
  private final Path root;
  private final AtomicDirectory directory;

  AtomicDirectoryTest(@TempDir Path parent) throws IOException {
    root = parent.resolve("root");
    directory = open(root, AtomicDirectory.PRIVATE);
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  @Test
  void aConcurrentReaderNeverSeesAMix() throws Exception {
    write(directory, "0", "a", "d/b");
    var done = new AtomicBoolean();
    var reader =
        new FutureTask<>(() -> {
          do {
            try {
              int first = Integer.parseInt(Files.readString(root.resolve("a")));
              assertThat(Integer.parseInt(Files.readString(root.resolve("d/b"))))
                  .isGreaterThanOrEqualTo(first);
              Path data = root.resolve("..data").toRealPath();
              assertThat(Files.readString(data.resolve("a")))
                  .isEqualTo(Files.readString(data.resolve("d/b")));
            } catch (NoSuchFileException _) {
              // Two changes have overtaken this reader.
            }
          } while (!done.get());
          return true;
        });
    Thread.ofPlatform().daemon().start(reader);
    for (int i = 1; i <= 20; i++) {
      write(directory, Integer.toString(i), "a", "d/b");
    }
    done.set(true);

    assertThat(reader.get()).isTrue();
  }

  @Test
  void goesBackFromAFailedSwitchWithoutCreatingALink() throws IOException {
    write(directory, "1", "a");
    AtomicDirectory.Generation former = directory.current().orElseThrow();
    AtomicDirectory.Generation newer = directory.stage("2", Map.of("b", new byte[0]), Set.of());
    Files.createDirectories(root.resolve("..link/in-the-way"));
    assertThatThrownBy(() -> directory.activate(newer)).isInstanceOf(IOException.class);

    directory.activate(former);

    assertThat(root.resolve("a")).hasContent("1");
    assertThat(root.toFile().list()).doesNotContain("b");
  }

  @Test
  void removesItsOwnFilesOnly() throws IOException {
    write(directory, "1", "a", "d/b");
    Files.writeString(root.resolve("foreign"), "x");

    write(directory, "2", "d");

    assertThat(root.toFile().list())
        .filteredOn(name -> !name.startsWith(".."))
        .containsOnly("d", "foreign");
    assertThat(root.resolve("d")).hasContent("2");
  }

  @Test
  void anUnsafeNameChangesNothing() throws IOException {
    write(directory, "1", "a");
    Files.createFile(Files.createDirectory(root.resolve("folder")).resolve("foreign"));
    String[] before = root.toFile().list();

    for (String name :
        List.of("../x", "/x", "x//y", "x\n", "..data", "..lock", "a/b", "x".repeat(256))) {
      assertThatThrownBy(() -> write(directory, "2", "a", name))
          .as(name)
          .isInstanceOf(CommandError.class)
          .hasMessageContaining("Cannot write");
    }

    assertThatThrownBy(() -> write(directory, "2", "a", "folder/b"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("folder/foreign has no key");

    assertThat(root.resolve("a")).hasContent("1");
    assertThat(root.toFile().list()).containsOnly(before);
    assertThat(root.resolveSibling("x")).doesNotExist();
  }

  @Test
  void foldersAreAsPrivateAsTheFiles() throws IOException {
    write(directory, "1", "d/a");
    Path shared = root.resolveSibling("shared");
    try (AtomicDirectory other = open(shared, "0640")) {
      write(other, "1", "d/a");
    }

    assertThat(modes(root)).containsExactly("rwx------", "rwx------", "rwx------", "rw-------");
    assertThat(modes(shared)).containsExactly("rwxr-x---", "rwxr-x---", "rwxr-x---", "rw-r-----");
  }

  @Test
  void hasOneWriter() {
    assertThatThrownBy(() -> open(root, "0600")).hasMessageContaining("another process");
  }

  @Test
  void continuesAfterACrashAndRemovesItsLeftovers() throws IOException {
    write(directory, "1", "a");
    Path unfinished = directory.stage("2", Map.of("b", new byte[1]), Set.of()).path();
    Files.createSymbolicLink(root.resolve("b"), Path.of("..data/b"));
    Files.createSymbolicLink(root.resolve("..link"), unfinished);
    directory.close();

    try (AtomicDirectory next = open(root, "0600")) {
      assertThat(next.current().orElseThrow().version()).isEqualTo("1");
      write(next, "3", "a");
    }

    assertThat(root.toFile().list()).doesNotContain("b", "..link").hasSize(5);
    assertThat(unfinished).doesNotExist();
  }

  @Test
  void returnsToAGenerationThatWasKept() throws IOException {
    write(directory, "1", "a");
    AtomicDirectory.Generation first = directory.current().orElseThrow();
    write(directory, "2", "b");
    directory.activate(directory.stage("3", Map.of("c", new byte[1]), Set.of(first)));

    directory.activate(first);

    assertThat(root.resolve("a")).hasContent("1");
  }

  @Test
  void aWatchOfTheFormerFilesEndsAlthoughTheyAreKept() throws Exception {
    write(directory, "1", "d/a");
    AtomicDirectory.Generation first = directory.current().orElseThrow();
    try (WatchService inotify = root.getFileSystem().newWatchService()) {
      WatchKey key = root.resolve("d").register(inotify, StandardWatchEventKinds.ENTRY_DELETE);

      directory.activate(directory.stage("2", Map.of("d/a", new byte[1]), Set.of(first)));

      assertThat(inotify.poll(10, TimeUnit.SECONDS)).isSameAs(key);
    }
    directory.activate(first);
    assertThat(root.resolve("d/a")).hasContent("1");
    assertThat(modes(root)).containsExactly("rwx------", "rwx------", "rwx------", "rw-------");
  }

  @Test
  void aDeletedDirectoryReturnsWithItsLockAndItsKeptFiles() throws IOException {
    write(directory, "1", "d/a");
    AtomicDirectory.Generation first = directory.current().orElseThrow();
    write(directory, "2", "d/a");
    FileTrees.delete(root);

    AtomicDirectory.Generation third =
        directory.stage("3", Map.of("b", new byte[1]), Set.of(first));
    assertThat(root.resolve("d/a")).hasContent("2");
    directory.activate(third);
    FileTrees.delete(root);
    directory.activate(first);

    assertThat(root.resolve("d/a")).hasContent("1");
    assertThatThrownBy(() -> open(root, "0600")).hasMessageContaining("another process");
  }

  @Test
  void aReplacementDeletesTheFormerFiles() throws IOException {
    write(directory, "1", "a");
    Path watched = root.resolve("a").toRealPath();
    directory.replace("2", Map.of("a", new byte[1]));
    assertThat(watched).doesNotExist();
  }

  @Test
  void repairsTheFilesOfAnEarlierProcess() throws IOException {
    write(directory, "1", "a", "d/b");
    directory.close();
    try (AtomicDirectory next = open(root, "0600")) {
      for (Path deleted : List.of(root.resolve("a"), root.resolve("d/b"), root)) {
        assertThat(next.repair()).isFalse();
        FileTrees.delete(deleted);
        assertThat(next.repair()).isTrue();
        assertThat(root.resolve("a")).hasContent("1");
        assertThat(root.resolve("d/b")).hasContent("1");
      }
    }
  }

  @Test
  void takesOverTheFoldersOfACopy() throws IOException {
    new DirectoryUpdate(
            root, Map.of("conf.d/e/a", new byte[1], "b", new byte[1]), Set.of(), 0b110_000_000)
        .apply();

    write(directory, "1", "conf.d/e/a", "conf.d/new", "b");

    assertThat(root.resolve("conf.d")).isSymbolicLink();
    assertThat(root.resolve("conf.d/e/a")).hasContent("1");
  }

  private static AtomicDirectory open(Path path, String mode) throws IOException {
    return AtomicDirectory.open(path, AtomicDirectory.parseMode("mode", mode));
  }

  /// Writes files that contain their version.
  private static void write(AtomicDirectory to, String version, String... names)
      throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    for (String name : names) {
      files.put(name, version.getBytes(UTF_8));
    }
    to.activate(to.stage(version, files, Set.of()));
  }

  private static List<String> modes(Path path) throws IOException {
    List<String> modes = new ArrayList<>();
    for (String name : List.of("", "..data", "d", "d/a")) {
      modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(path.resolve(name))));
    }
    return modes;
  }
}
