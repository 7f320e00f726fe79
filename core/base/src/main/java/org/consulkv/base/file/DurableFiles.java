package org.consulkv.base.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/// Replaces and deletes files durably. When a method returns, its effect survives a power failure.
/// If it fails or the machine stops before that, the previous file is still intact.
///
/// A file is written under a temporary name, synced and renamed; then its directory is synced.
///
/// Threading: stateless. All methods may block. Only one thread may write a file at a time. Except
/// for [#createSecret], they never block the carrier of a virtual thread ([FileThreads]).
public final class DurableFiles {
  /// Appended to the name of a file while it is written. A crash may leave such a file behind.
  public static final String TEMPORARY_SUFFIX = ".tmp";

  /// A large file is synced after this many bytes each. The sync of another file on the same disk,
  /// such as the log, may have to wait for all of them.
  public static final int MAX_UNSYNCED_BYTES = 8 << 20;

  private static final int BUFFER_BYTES = 1 << 16;
  private static final Set<OpenOption> NEW_FILE =
      Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

  private DurableFiles() {}

  /// Writes the content of a file.
  @FunctionalInterface
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /// Replaces a file. Creates its directory if necessary.
  public static void write(Path file, Content content) throws IOException {
    write(file, content, true);
  }

  /// Replaces a file with a text in UTF-8.
  public static void write(Path file, String text) throws IOException {
    write(file, out -> out.write(text.getBytes(UTF_8)), true);
  }

  /// Replaces a file with one that only its owner can read and write.
  public static void writeSecret(Path file, String text) throws IOException {
    writeSecret(file, out -> out.write(text.getBytes(UTF_8)));
  }

  /// Replaces a file with one that only its owner can read and write.
  public static void writeSecret(Path file, Content content) throws IOException {
    write(file, content, true, ownerOnly(file));
  }

  /// Creates a new file that only its owner can read and write. [#move] makes it durable.
  public static OutputStream createSecret(Path file) throws IOException {
    return new SyncingOutput(FileChannel.open(file, NEW_FILE, ownerOnly(file)));
  }

  private static FileAttribute<?>[] ownerOnly(Path file) {
    boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
    FileAttribute<?>[] ownerOnly = {
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
    };
    return posix ? ownerOnly : new FileAttribute<?>[0];
  }

  /// Replaces a file without syncing it: a power failure may revert or damage it. For files that
  /// are written often and can be lost.
  public static void writeUnsynced(Path file, Content content) throws IOException {
    write(file, content, false);
  }

  /// Syncs and renames a file that was written without this class. Replaces the target.
  ///
  /// @param written must be in the same file system as `file`
  public static void move(Path written, Path file) throws IOException {
    createDirectories(directory(file));
    sync(written);
    FileThreads.run(() ->
        Files.move(
            written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    syncDirectory(directory(file));
  }

  /// Makes a path a symbolic link at one instant, whether it is missing, a file or a link.
  ///
  /// @param temporary a path in the same directory, which is overwritten
  public static void link(Path link, Path target, Path temporary) throws IOException {
    Files.deleteIfExists(temporary);
    Files.createSymbolicLink(temporary, target);
    Path _ = Files.move(temporary, link, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(directory(link));
  }

  /// Renames a directory whose content is synced.
  ///
  /// @param target must not exist, and be in the same file system
  public static void moveDirectory(Path source, Path target) throws IOException {
    Path _ = Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(directory(target));
    syncDirectory(directory(source));
  }

  /// Deletes a file if it exists.
  public static void delete(Path file) throws IOException {
    FileThreads.run(() -> {
      if (Files.deleteIfExists(file)) {
        syncDirectory(directory(file));
      }
    });
  }

  /// Creates a directory and its missing parents.
  public static void createDirectories(Path directory) throws IOException {
    Deque<Path> missing = new ArrayDeque<>();
    for (Path at = directory.toAbsolutePath();
        at != null && !Files.exists(at);
        at = at.getParent()) {
      missing.push(at);
    }
    FileThreads.run(() -> Files.createDirectories(directory));
    for (Path created : missing) {
      syncDirectory(directory(created));
    }
  }

  /// Makes the creation, renaming and deletion of files in a directory durable.
  public static void syncDirectory(Path directory) throws IOException {
    force(directory, StandardOpenOption.READ);
  }

  private static void write(
      Path file, Content content, boolean sync, FileAttribute<?>... attributes) throws IOException {
    FileThreads.run(() -> replace(file, content, sync, attributes));
  }

  private static void replace(
      Path file, Content content, boolean sync, FileAttribute<?>... attributes) throws IOException {
    Path directory = directory(file);
    createDirectories(directory);
    Path temporary = directory.resolve(file.getFileName() + TEMPORARY_SUFFIX);
    Files.deleteIfExists(temporary);
    try {
      try (FileChannel channel = FileChannel.open(temporary, NEW_FILE, attributes)) {
        var out = new BufferedOutputStream(new SyncingOutput(channel), BUFFER_BYTES);
        content.writeTo(out);
        out.flush();
        if (sync) {
          channel.force(true);
        }
      }
      Path _ =
          Files.move(
              temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(temporary);
    }
    if (sync) {
      syncDirectory(directory);
    }
  }

  /// Makes the content of a file durable that was written without this class.
  public static void sync(Path file) throws IOException {
    force(file, StandardOpenOption.WRITE);
  }

  private static void force(Path path, OpenOption mode) throws IOException {
    FileThreads.run(() -> {
      try (FileChannel channel = FileChannel.open(path, mode)) {
        channel.force(true);
      }
    });
  }

  private static Path directory(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    return parent == null ? file : parent;
  }

  /// Syncs a file after every [#MAX_UNSYNCED_BYTES].
  ///
  /// Threading: confined to one thread.
  private static final class SyncingOutput extends FilterOutputStream {
    private final FileChannel channel;
    private long unsyncedBytes;

    SyncingOutput(FileChannel channel) {
      super(Channels.newOutputStream(channel));
      this.channel = channel;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      unsyncedBytes += length;
      if (unsyncedBytes >= MAX_UNSYNCED_BYTES) {
        channel.force(false);
        unsyncedBytes = 0;
      }
    }
  }
}
