package org.consulkv.base.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Creates files for data that may be secret, and larger than the memory.
public final class TemporaryFile {
  private TemporaryFile() {}

  /// The directory for temporary files, which the launcher takes from TMPDIR.
  public static Path directory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  /// Opens a new file that only this user can read. It is deleted when it is closed; where the
  /// system allows it, it is unlinked at once.
  public static FileChannel open() throws IOException {
    try {
      return open(directory());
    } catch (IOException e) {
      throw new IOException(
          "cannot create a temporary file: "
              + FileErrors.describe(e)
              + "; set TMPDIR to a writable directory",
          e);
    }
  }

  /// As [#open()], in another directory.
  public static FileChannel open(Path directory) throws IOException {
    return FileChannel.open(
        Files.createTempFile(directory, "consul", ".tmp"),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }
}
