package org.consulkv.app;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/// Removes the signatures from jars of the distribution when it is built. Start-up caches cannot
/// contain signed classes, and verifying them takes half a second (ADR 0291).
final class JarSignatureRemover {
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

  private JarSignatureRemover() {}
}
