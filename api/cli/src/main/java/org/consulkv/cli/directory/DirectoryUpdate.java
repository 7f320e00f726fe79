package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.consulkv.base.text.Quoting.printable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.cli.command.CommandError;

/// Writes and deletes files inside one directory. The names come from keys, and are not trusted.
///
/// Threading: confined to one thread.
public final class DirectoryUpdate {
  private static final int MAX_PART_BYTES = 255;

  private final Path root;
  private final Map<String, byte[]> writes;
  private final Set<String> deletions;

  /// Checks the update, and changes nothing.
  ///
  /// @param deletions names from [DirectoryReader#target]
  /// @throws CommandError if a name cannot be that of a file in the directory
  public DirectoryUpdate(Path root, Map<String, byte[]> writes, Set<String> deletions)
      throws IOException {
    this.root = root;
    this.writes = writes;
    this.deletions = deletions;
    for (String name : writes.keySet()) {
      Optional<String> problem = RelativeNames.problem(name);
      if (problem.isPresent()) {
        throw refused(name, "it " + problem.get());
      }
      requireFolders(name);
      requireReplaceable(name);
    }
  }

  private void requireFolders(String name) {
    int end = -1;
    for (String part : name.split("/", -1)) {
      if (part.getBytes(UTF_8).length > MAX_PART_BYTES) {
        throw refused(name, "a part is longer than " + MAX_PART_BYTES + " bytes");
      }
      if (root.getFileSystem().getPath(part).getNameCount() != 1) {
        throw refused(name, "it contains a separator of this system");
      }
      end += 1 + part.length();
      String folder = name.substring(0, end);
      Path path = root.resolve(folder);
      boolean remains =
          Files.exists(path, NOFOLLOW_LINKS)
              && !Files.isDirectory(path, NOFOLLOW_LINKS)
              && !deletions.contains(folder);
      if (end < name.length() && (remains || writes.containsKey(folder))) {
        throw refused(name, folder + " would be both a file and a directory");
      }
    }
  }

  private void requireReplaceable(String name) throws IOException {
    if (Files.isDirectory(root.resolve(name), NOFOLLOW_LINKS)) {
      for (Path file : deepestFirst(root.resolve(name))) {
        if (!Files.isDirectory(file, NOFOLLOW_LINKS)
            && !deletions.contains(root.relativize(file).toString())) {
          throw refused(name, "a directory of that name contains files");
        }
      }
    }
  }

  /// Prepares all files before it replaces the first, so that a full disk changes nothing. Each
  /// file is replaced atomically and keeps its permissions.
  public void apply() throws IOException {
    DurableFiles.createDirectories(root);
    Path staging = Files.createTempDirectory(root, Exclusions.STAGING);
    try {
      for (Map.Entry<String, byte[]> write : writes.entrySet()) {
        prepare(staging.resolve(write.getKey()), write.getValue(), root.resolve(write.getKey()));
      }
      for (String name : deletions) {
        delete(name);
      }
      for (String name : writes.keySet()) {
        if (Files.isDirectory(root.resolve(name), NOFOLLOW_LINKS)) {
          deleteTree(root.resolve(name));
        }
        DurableFiles.move(staging.resolve(name), root.resolve(name));
      }
    } finally {
      deleteTree(staging);
    }
  }

  private static void prepare(Path staged, byte[] value, Path replaced) throws IOException {
    Files.createDirectories(Objects.requireNonNull(staged.getParent()));
    Files.write(staged, value, StandardOpenOption.CREATE_NEW);
    var attributes = Files.getFileAttributeView(staged, PosixFileAttributeView.class);
    if (attributes != null && Files.isRegularFile(replaced, NOFOLLOW_LINKS)) {
      // Syncing a file needs the permission to write it.
      var permissions = new HashSet<>(Files.getPosixFilePermissions(replaced));
      permissions.add(PosixFilePermission.OWNER_WRITE);
      attributes.setPermissions(permissions);
    }
  }

  /// Also deletes the folders that become empty.
  private void delete(String name) throws IOException {
    DurableFiles.delete(root.resolve(name));
    int slash = name.lastIndexOf('/');
    if (slash > 0 && isEmpty(root.resolve(name.substring(0, slash)))) {
      delete(name.substring(0, slash));
    }
  }

  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }

  private static void deleteTree(Path directory) throws IOException {
    for (Path file : deepestFirst(directory)) {
      Files.delete(file);
    }
  }

  private static List<Path> deepestFirst(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted(Comparator.reverseOrder()).toList();
    }
  }

  private CommandError refused(String name, String reason) {
    return new CommandError(
        "Error! Cannot write " + printable(name) + " in " + root + ": " + reason);
  }
}
