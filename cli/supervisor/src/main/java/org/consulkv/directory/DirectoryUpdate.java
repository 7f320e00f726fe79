package org.consulkv.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.consulkv.base.text.Quoting.printable;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileTrees;
import org.consulkv.process.CommandError;

/// Writes and deletes files inside one directory. The names come from keys, and are not trusted.
///
/// Threading: confined to one thread.
public final class DirectoryUpdate {
  private static final int MAX_PART_BYTES = 255;
  private static final int SETGID = 1 << 10;
  private static final int OWNER_WRITE = 0b010_000_000;
  private static final String OWNER = "unix:uid";
  private static final String GROUP = "unix:gid";

  private final Path root;
  private final int fileMode;
  private final Map<String, byte[]> writes;
  private final Set<String> deletions;

  /// Checks the update, and changes nothing.
  ///
  /// @param fileMode the permissions of new files. Their readers may also list new folders.
  /// @param deletions names from [DirectoryReader#target]
  /// @throws CommandError if a name cannot be that of a file in the directory
  public DirectoryUpdate(Path root, Map<String, byte[]> writes, Set<String> deletions, int fileMode)
      throws IOException {
    this.root = root;
    this.fileMode = fileMode;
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
      for (Path file : FileTrees.deepestFirst(root.resolve(name))) {
        if (!Files.isDirectory(file, NOFOLLOW_LINKS)
            && !deletions.contains(root.relativize(file).toString())) {
          throw refused(name, "a directory of that name contains files");
        }
      }
    }
  }

  /// Prepares all files before it replaces the first, so that a full disk changes nothing. Each
  /// file is replaced atomically and keeps its owner, group and permissions.
  public void apply() throws IOException {
    createRoot(root, fileMode);
    Path staging = Files.createTempDirectory(root, Exclusions.STAGING);
    try {
      for (Map.Entry<String, byte[]> write : writes.entrySet()) {
        prepare(staging.resolve(write.getKey()), write.getKey(), write.getValue());
      }
      for (String name : deletions) {
        delete(name, staging);
      }
      for (String name : writes.keySet()) {
        if (Files.isDirectory(root.resolve(name), NOFOLLOW_LINKS)) {
          FileTrees.delete(root.resolve(name));
        }
        publish(staging.resolve(name), root.resolve(name));
      }
    } finally {
      FileTrees.delete(staging);
    }
  }

  private void publish(Path staged, Path file) throws IOException {
    boolean isNew = !Files.isRegularFile(file, NOFOLLOW_LINKS);
    createFolder(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    if (isNew) {
      setMode(staged, fileMode | OWNER_WRITE); // needed to sync it
    }
    DurableFiles.move(staged, file);
    if (isNew && (fileMode & OWNER_WRITE) == 0) {
      setMode(file, fileMode);
    }
  }

  private void createFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      createFolder(Objects.requireNonNull(folder.getParent()));
      createRoot(folder, fileMode);
    }
  }

  /// Creates a missing directory for the readers of the files. Its parents follow the umask.
  static void createRoot(Path root, int fileMode) throws IOException {
    if (!Files.isDirectory(root)) {
      DurableFiles.createDirectories(root);
      setMode(root, fileMode);
    }
  }

  /// Gives a file the mode, and lets its readers list a folder.
  static void setMode(Path path, int fileMode) throws IOException {
    if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return;
    }
    int mode = fileMode;
    if (Files.isDirectory(path)) {
      int readable = fileMode & 0b100_100_100;
      int inherited = (int) Files.getAttribute(path, "unix:mode") & SETGID;
      mode = inherited | 0b111_000_000 | readable | (readable >> 2);
    }
    Files.setAttribute(path, "unix:mode", mode);
  }

  private void prepare(Path staged, String name, byte[] value) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(Objects.requireNonNull(staged.getParent()));
    if (!root.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      Files.createFile(staged);
    } else if (Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      copyAccess(name, staged);
    } else {
      inheritGroup(file, Files.createFile(staged));
    }
    Files.write(staged, value);
  }

  /// Creates a file that the same users can read as the one that it replaces. Only a copy gets the
  /// access control list and the security label too.
  private void copyAccess(String name, Path staged) throws IOException {
    Path file = root.resolve(name);
    var old = Files.readAttributes(file, PosixFileAttributes.class, NOFOLLOW_LINKS);
    Files.copy(file, staged, StandardCopyOption.COPY_ATTRIBUTES, NOFOLLOW_LINKS);
    if (!Files.isRegularFile(staged, NOFOLLOW_LINKS)) {
      throw refused(name, "another program has replaced it");
    }
    var permissions = new HashSet<>(old.permissions());
    boolean keepsGroup = copyId(file, staged, GROUP);
    boolean keepsOwner = copyId(file, staged, OWNER);
    // A file that its group may write belongs to whichever member wrote it last.
    boolean keepsReaders =
        (keepsGroup || !permissions.contains(PosixFilePermission.GROUP_READ))
            && (keepsOwner || permissions.contains(PosixFilePermission.GROUP_WRITE));
    if (!keepsReaders && !permissions.contains(PosixFilePermission.OTHERS_READ)) {
      String owner = old.owner().getName() + ":" + old.group().getName();
      throw refused(name, "this user cannot keep its owner and group " + owner);
    }
    permissions.add(PosixFilePermission.OWNER_WRITE); // needed to write and sync it
    Files.setPosixFilePermissions(staged, permissions);
  }

  /// Gives a staged file the group that it would get if it were created in its place.
  private static void inheritGroup(Path file, Path staged) throws IOException {
    Path folder = file.toAbsolutePath();
    do {
      folder = Objects.requireNonNull(folder.getParent());
    } while (!Files.isDirectory(folder));
    if (((int) Files.getAttribute(folder, "unix:mode") & SETGID) != 0) {
      boolean _ = copyId(folder, staged, GROUP); // only members of the group and root can
    }
  }

  /// Returns false if this user or the file system cannot set the id.
  private static boolean copyId(Path from, Path to, String attribute) throws IOException {
    Object id = Files.getAttribute(from, attribute);
    try {
      if (!id.equals(Files.getAttribute(to, attribute))) {
        Files.setAttribute(to, attribute, id);
      }
      return true;
    } catch (FileSystemException _) {
      return false;
    }
  }

  /// Also deletes the folders that become empty, unless they get staged files: created again, they
  /// would have another owner and mode.
  private void delete(String name, Path staging) throws IOException {
    DurableFiles.delete(root.resolve(name));
    String folder = name.substring(0, Math.max(0, name.lastIndexOf('/')));
    if (!Files.isDirectory(staging.resolve(folder)) && isEmpty(root.resolve(folder))) {
      delete(folder, staging);
    }
  }

  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }

  private CommandError refused(String name, String reason) {
    return new CommandError(
        "Error! Cannot write " + printable(name) + " in " + root + ": " + reason);
  }
}
