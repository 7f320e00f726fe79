package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.stream.Stream;
import org.consulkv.base.file.FileTrees;
import org.consulkv.cli.command.Terminal;

/// The file that `kv edit` gives to an editor. Its directory is private, which also protects the
/// editor's backups, and a file that the editor replaces.
final class Draft {
  private final Path directory;
  private final Path file;
  private final byte[] original;

  Draft(String key, byte[] value, Terminal terminal) throws IOException {
    String parent = terminal.environment("TMPDIR");
    directory =
        Files.createTempDirectory(
            Path.of(parent.isEmpty() ? System.getProperty("java.io.tmpdir") : parent)
                .toAbsolutePath(),
            "consul-edit-");
    // Editors select their syntax by the extension.
    String extension = key.substring(Math.max(0, key.lastIndexOf('.')));
    file =
        directory.resolve("value" + (extension.matches("\\.[A-Za-z0-9]{1,16}") ? extension : ""));
    original = value.clone();
    try {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.write(file, value);
    } catch (IOException e) {
      delete();
      throw e;
    }
  }

  Path file() {
    return file;
  }

  /// Returns the edited value. Editors add a final line break; it is dropped if it is the only one
  /// or the only change, unless the original ended with one.
  byte[] read() throws IOException {
    String before = new String(original, ISO_8859_1);
    String text = Files.readString(file, ISO_8859_1);
    boolean added =
        text.endsWith("\n")
            && !before.endsWith("\n")
            && (text.indexOf('\n') == text.length() - 1 || text.equals(before + "\n"));
    return (added ? text.substring(0, text.length() - 1) : text).getBytes(ISO_8859_1);
  }

  /// Whether the value was changed, or the editor has left another file, as for a recovery.
  boolean hasWork() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(other -> !other.equals(file))
          || (Files.exists(file) && !Arrays.equals(read(), original));
    }
  }

  void delete() throws IOException {
    FileTrees.delete(directory);
  }
}
