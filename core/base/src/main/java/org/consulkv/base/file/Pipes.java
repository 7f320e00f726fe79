package org.consulkv.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Supports pipes where the user names a file: `/dev/stdin`, `<(command)` or a named pipe.
///
/// Threading: thread-safe.
public final class Pipes {
  /// Bounded by the files that the command line and the configuration name.
  private static final Map<Path, byte[]> CONTENTS = new HashMap<>();

  private Pipes() {}

  /// Whether the path names a pipe, a device or an open descriptor. None of them may be replaced by
  /// renaming another file.
  public static boolean isPipe(Path path) {
    return path.toString().matches("/dev/std(in|out|err)|(/dev|/proc/\\w+)/fd/\\d+")
        || (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path));
  }

  /// Reads a file that is read repeatedly, as for each connection or reload. A pipe keeps the
  /// content of the first read, because another one would block or find nothing.
  public static byte[] read(Path file) throws IOException {
    if (!isPipe(file)) {
      return Files.readAllBytes(file);
    }
    synchronized (CONTENTS) {
      byte[] content = CONTENTS.get(file);
      if (content == null) {
        content = Files.readAllBytes(file);
        CONTENTS.put(file, content);
      }
      return content.clone();
    }
  }
}
