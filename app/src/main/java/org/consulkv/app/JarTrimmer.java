package org.consulkv.app;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/// Trims jars of the distribution when it is built.
///
/// - Removes signatures. Start-up caches cannot contain signed classes, and verifying them takes
///   half a second (ADR 0291).
/// - Moves native libraries for Linux to `native` beside the jar, and removes those for other
///   systems. Otherwise the agent would copy one to the temporary directory (ADR 0294).
final class JarTrimmer {
  public static void main(String[] jars) throws IOException {
    for (String jar : jars) {
      try (FileSystem content = FileSystems.newFileSystem(Path.of(jar))) {
        removeDigests(content.getPath(JarFile.MANIFEST_NAME));
        try (DirectoryStream<Path> signatures =
            Files.newDirectoryStream(content.getPath("META-INF"), "*.{SF,DSA,RSA,EC}")) {
          for (Path signature : signatures) {
            Files.delete(signature);
          }
        }
        moveLibraries(content.getPath("META-INF", "native"), Path.of(jar).resolveSibling("native"));
      }
    }
  }

  private static void moveLibraries(Path directory, Path target) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> libraries = Files.newDirectoryStream(directory)) {
      for (Path library : libraries) {
        String name = library.getFileName().toString();
        if (name.endsWith(".so")) {
          Files.copy(library, target.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        Files.delete(library);
      }
    }
  }

  private static void removeDigests(Path file) throws IOException {
    FileTime time = Files.getLastModifiedTime(file);
    Manifest manifest;
    try (InputStream in = Files.newInputStream(file)) {
      manifest = new Manifest(in);
    }
    if (manifest.getEntries().isEmpty()) {
      return;
    }
    manifest.getEntries().clear();
    try (OutputStream out = Files.newOutputStream(file)) {
      manifest.write(out);
    }
    Files.setLastModifiedTime(file, time);
  }

  private JarTrimmer() {}
}
