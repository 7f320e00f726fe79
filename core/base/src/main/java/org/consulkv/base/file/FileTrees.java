package org.consulkv.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Lists and deletes a directory with everything in it. Symbolic links are not followed.
public final class FileTrees {
  private FileTrees() {}

  /// Deletes the tree without syncing, so parts of it can return after a power failure. Does
  /// nothing if the path is missing or is a dangling link.
  public static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    for (Path file : deepestFirst(directory)) {
      Files.deleteIfExists(file);
    }
  }

  /// Returns all paths of the tree, each before the directory that contains it.
  public static List<Path> deepestFirst(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted(Comparator.reverseOrder()).toList();
    }
  }
}
