package org.consulkv.cli.debug;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.consulkv.base.file.FileTrees;
import org.consulkv.base.tar.Tar;

/// Packs a directory into a compressed tar archive.
final class TarGzArchive {
  private TarGzArchive() {}

  /// Writes the archive, whose files are in a directory with the folder's name. Then deletes the
  /// folder.
  static void pack(Path folder, Path archive) throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.list(folder)) {
      files = found.sorted().toList();
    }
    String root = String.valueOf(folder.getFileName());
    long now = System.currentTimeMillis() / 1000;
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archive))) {
      for (Path file : files) {
        long size = Files.size(file);
        Tar.writeHeader(out, root + "/" + file.getFileName(), size, now);
        long _ = Files.copy(file, out);
        Tar.writePadding(out, size);
      }
      Tar.writeEnd(out);
    }
    FileTrees.delete(folder);
  }
}
