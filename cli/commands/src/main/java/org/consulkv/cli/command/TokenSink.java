package org.consulkv.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.Pipes;

/// The file of the option `-token-sink-file`.
public final class TokenSink {
  private TokenSink() {}

  /// Replaces the file with one that only its owner can read, or writes to a pipe.
  public static void write(Path file, String secret) throws IOException {
    if (Pipes.isPipe(file)) {
      Files.writeString(file, secret, StandardOpenOption.APPEND);
    } else {
      DurableFiles.writeSecret(file, secret);
    }
  }
}
