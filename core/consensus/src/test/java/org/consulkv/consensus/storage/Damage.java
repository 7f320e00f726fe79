package org.consulkv.consensus.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.consensus.RestartableLog;

/// Damages the files of a server.
public final class Damage {
  private Damage() {}

  /// Flips a bit in the entry that has this command.
  public static void flip(RestartableLog server, String command) throws IOException {
    for (Path segment : server.segments()) {
      int at = Files.readString(segment, ISO_8859_1).indexOf(command);
      if (at >= 0) {
        flip(segment, 8L * at);
        return;
      }
    }
    throw new AssertionError("no entry has " + command);
  }

  static void flip(Path file, long bit) throws IOException {
    try (var open = new java.io.RandomAccessFile(file.toFile(), "rw")) {
      open.seek(bit / 8);
      int value = open.read();
      open.seek(bit / 8);
      open.write(value ^ (1 << (int) (bit % 8)));
    }
  }

  public static void flipSnapshot(RestartableLog server) throws IOException {
    flip(new SnapshotFiles(server.snapshots()).newestFirst().getFirst().file(), 50);
  }
}
