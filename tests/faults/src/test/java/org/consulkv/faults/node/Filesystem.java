package org.consulkv.faults.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A small file system that is mounted for a test; requires root.
public final class Filesystem implements AutoCloseable {
  private final Path root;

  private Filesystem(Path root) {
    this.root = root;
  }

  /// Mounts a tmpfs.
  ///
  /// @param folder the mount point; created if missing
  public static Filesystem inMemory(Path folder, int mebibytes) {
    return mount(folder, "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "none");
  }

  /// Creates and mounts an ext4 file system in an image file. Written data stays in memory until it
  /// is synced: neither the journal nor the kernel writes it back for many seconds.
  public static Filesystem inImage(Path image, Path folder, int mebibytes) {
    Shell.run(List.of("truncate", "-s", mebibytes + "M", image.toString()));
    Shell.run(List.of("mkfs.ext4", "-q", "-F", image.toString()));
    return ofImage(image, folder);
  }

  /// Mounts the file system in an image file.
  public static Filesystem ofImage(Path image, Path folder) {
    return mount(folder, "-o", "loop,commit=300", image.toString());
  }

  /// Copies the image without the data that the mounted file system holds in memory.
  public static void copyImage(Path image, Path copy) {
    Shell.run(List.of("cp", "--sparse=always", image.toString(), copy.toString()));
  }

  public Path root() {
    return root;
  }

  /// Fills it except for this many bytes.
  ///
  /// @return the file that uses the space
  public Path fill(long leftBytes) {
    try {
      Path filler = root.resolve("filler");
      long bytes = Files.getFileStore(root).getUsableSpace() - leftBytes;
      var command = new ProcessBuilder("fallocate", "-l", Long.toString(bytes), filler.toString());
      String failure = Shell.failure(command.redirectErrorStream(true));
      // If the server has written meanwhile, the file takes what is left.
      if (!failure.isEmpty() && !(leftBytes == 0 && failure.contains("No space left"))) {
        throw new AssertionError(failure);
      }
      return filler;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Shell.run(List.of("umount", "--lazy", root.toString()));
  }

  private static Filesystem mount(Path folder, String... how) {
    if (!"root".equals(System.getProperty("user.name"))) {
      throw new IllegalStateException("only root can mount a file system");
    }
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var command = new ArrayList<>(List.of("mount"));
    command.addAll(List.of(how));
    command.add(folder.toString());
    Shell.run(command);
    return new Filesystem(folder);
  }
}
