package org.consulkv.cli.tls;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;

/// Creates PEM files. Only the owner can read private keys.
final class PemFiles {
  private static final int MAX_DAYS = 365_000;

  private PemFiles() {}

  /// Returns the validity of a certificate from the flag `-days`.
  static Duration validity(Flag days) {
    if (days.number() < 1 || days.number() > MAX_DAYS) {
      throw new CommandError("-days must be between 1 and " + MAX_DAYS + ", not " + days.text());
    }
    return Duration.ofDays(days.number());
  }

  static void write(String name, String content, boolean secret, Terminal terminal) {
    Path file = Path.of(name);
    try {
      Files.createFile(
          file,
          PosixFilePermissions.asFileAttribute(
              PosixFilePermissions.fromString(secret ? "rw-------" : "rw-r--r--")));
      Files.writeString(file, content, StandardOpenOption.WRITE);
    } catch (FileAlreadyExistsException e) {
      throw new CommandError(name + " already exists.");
    } catch (IOException e) {
      throw new CommandError("Error writing " + name + ": " + e.getMessage());
    }
    terminal.print("==> Saved " + name);
  }

  static void requireMissing(String name) {
    if (Files.exists(Path.of(name))) {
      throw new CommandError(name + " already exists.");
    }
  }
}
