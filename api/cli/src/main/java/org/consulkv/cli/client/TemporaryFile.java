package org.consulkv.cli.client;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/// Creates files for data that may be secret, and larger than the memory.
public final class TemporaryFile {
  private TemporaryFile() {}

  /// Opens a new file that only this user can read. It is deleted when it is closed; where the
  /// system allows it, it is unlinked at once.
  public static FileChannel open() throws IOException {
    return FileChannel.open(
        Files.createTempFile("consul", ".tmp"),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }
}
