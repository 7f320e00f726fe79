package org.consulkv.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Keeps other processes out of a directory, for as long as the file of the lock exists.
record DirectoryLock(Path file, FileChannel channel, Object inode) implements AutoCloseable {

  /// @throws IOException also if another process has the lock
  static DirectoryLock acquire(Path root) throws IOException {
    Path file = root.resolve("..lock");
    FileChannel channel =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      if (channel.tryLock() == null) {
        throw new OverlappingFileLockException();
      }
      return new DirectoryLock(file, channel, inodeOf(file));
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new IOException(root + ": another process keeps this directory. Choose another one", e);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  boolean isInPlace() throws IOException {
    try {
      return inode.equals(inodeOf(file));
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  private static Object inodeOf(Path file) throws IOException {
    return Files.getAttribute(file, "fileKey", LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
