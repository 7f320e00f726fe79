package org.consulkv.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileTrees;
import org.consulkv.base.text.Quoting;
import org.consulkv.process.CommandError;

/// A directory whose files all change at one instant, with the layout of a Kubernetes volume.
///
/// ```
/// ..3fa2c07be1d4-8215/app.conf    one generation of the files
/// ..data -> ..3fa2c07be1d4-8215   replaced by one rename
/// app.conf -> ..data/app.conf     a link for each name at the top
/// ```
///
/// A program that reads several files while they may change resolves `..data` first. Entries that
/// this class did not create are left alone, except for a file whose name a generation needs.
///
/// Threading: one thread at a time. A lock file keeps other processes out.
public final class AtomicDirectory implements AutoCloseable {

  /// Only the owner may read.
  public static final String PRIVATE = "0600";

  private static final String RESERVED = "..";
  private static final String DATA = "..data";
  private static final Pattern GENERATION = Pattern.compile("\\.\\.([0-9a-f]+)-[0-9]+");

  /// A complete set of files, which never changes.
  ///
  /// @param path absolute
  public record Generation(String version, Path path) {}

  private final Path root;
  private final int fileMode;
  private final FileChannel lock;

  private AtomicDirectory(Path root, int fileMode, FileChannel lock) {
    this.root = root;
    this.fileMode = fileMode;
    this.lock = lock;
  }

  /// Parses the octal permissions of files.
  ///
  /// @param option the name of the option, for the error
  public static int parseMode(String option, String text) {
    if (!text.matches("0?[4-7][0-7][0-7]")) {
      throw new CommandError(
          "-" + option + " must be an octal mode with which the owner can read, such as 0640");
    }
    return Integer.parseInt(text, 8);
  }

  /// Creates the directory if it is missing.
  ///
  /// @param fileMode the permissions of files. Their readers may also list the folders.
  /// @throws IOException also if another process has opened it
  public static AtomicDirectory open(Path directory, int fileMode) throws IOException {
    Path root = directory.toAbsolutePath();
    if (!Files.isDirectory(root)) {
      DurableFiles.createDirectories(root);
      setMode(root, fileMode);
    }
    FileChannel lock =
        FileChannel.open(
            root.resolve("..lock"),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      if (lock.tryLock() == null) {
        throw new OverlappingFileLockException();
      }
    } catch (OverlappingFileLockException e) {
      lock.close();
      throw new IOException(root + ": another process keeps this directory. Choose another one", e);
    }
    return new AtomicDirectory(root, fileMode, lock);
  }

  /// Returns the generation that readers see, which an earlier process may have written.
  public Optional<Generation> current() throws IOException {
    if (!Files.isSymbolicLink(root.resolve(DATA))) {
      return Optional.empty();
    }
    Matcher name = GENERATION.matcher(Files.readSymbolicLink(root.resolve(DATA)).toString());
    return name.matches() && Files.isDirectory(root.resolve(name.group()))
        ? Optional.of(new Generation(name.group(1), root.resolve(name.group())))
        : Optional.empty();
  }

  /// Writes a generation that readers do not see yet. First it deletes all others, except for the
  /// current one and those to keep. So the one before the current stays until the next change, for
  /// readers that are in it. If this fails, readers notice nothing.
  ///
  /// @param version hexadecimal digits
  /// @throws CommandError if a name cannot be that of a file
  public Generation stage(String version, Map<String, byte[]> files, Set<Generation> keep)
      throws IOException {
    for (String name : files.keySet()) {
      requireFree(name);
    }
    Set<Path> kept = new HashSet<>();
    Stream.concat(keep.stream(), current().stream()).forEach(it -> kept.add(it.path()));
    for (Path entry : list(root)) {
      if (GENERATION.matcher(nameOf(entry)).matches() && !kept.contains(entry)) {
        FileTrees.delete(entry);
      }
    }
    Path path = Files.createTempDirectory(root, RESERVED + version + "-"); // private until complete
    try {
      new DirectoryUpdate(path, files, Set.of()).apply();
      for (Path file : FileTrees.deepestFirst(path)) {
        setMode(file, fileMode);
      }
    } catch (IOException | RuntimeException e) {
      FileTrees.delete(path);
      throw e;
    }
    return new Generation(version, path);
  }

  private void requireFree(String name) {
    String top = name.split("/", -1)[0];
    String problem = RelativeNames.problem(name).map("it "::concat).orElse("");
    if (problem.isEmpty() && !isPath(name)) {
      problem = "the locale cannot encode it. Use one with UTF-8";
    } else if (problem.isEmpty() && top.startsWith(RESERVED)) {
      problem = "names that start with two dots are reserved";
    } else if (problem.isEmpty()
        && Files.isDirectory(root.resolve(top), LinkOption.NOFOLLOW_LINKS)) {
      problem = "the directory " + top + " is in the way. Remove it";
    }
    if (!problem.isEmpty()) {
      throw new CommandError(
          "Error! Cannot write " + Quoting.printable(name) + " in " + root + ": " + problem);
    }
  }

  private boolean isPath(String name) {
    try {
      Path _ = root.resolve(name);
      return true;
    } catch (InvalidPathException _) {
      return false;
    }
  }

  /// Shows a generation to readers. The links of new names come first, and lead nowhere until the
  /// switch, so that no new file refers to one that is missing.
  public void activate(Generation generation) throws IOException {
    List<String> names = list(generation.path()).stream().map(AtomicDirectory::nameOf).toList();
    for (String name : names) {
      if (!Files.exists(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
        Files.createSymbolicLink(root.resolve(name), Path.of(DATA, name));
      }
    }
    DurableFiles.syncDirectory(root); // after a power failure, the link must not lead nowhere
    // Going back after a failed switch must work on a full disk, so it creates nothing.
    if (!current().equals(Optional.of(generation))) {
      replaceByLink(DATA, Path.of(nameOf(generation.path())));
    }
    for (String name : names) {
      if (!isOwnLink(root.resolve(name))) {
        replaceByLink(name, Path.of(DATA, name));
      }
    }
    for (Path entry : list(root)) {
      if (isOwnLink(entry) && !Files.exists(entry)) {
        Files.delete(entry);
      }
    }
    DurableFiles.syncDirectory(root);
  }

  private void replaceByLink(String name, Path target) throws IOException {
    DurableFiles.link(root.resolve(name), target, root.resolve("..link"));
  }

  private static boolean isOwnLink(Path entry) throws IOException {
    return Files.isSymbolicLink(entry)
        && Files.readSymbolicLink(entry).equals(Path.of(DATA, nameOf(entry)));
  }

  private static void setMode(Path path, int fileMode) throws IOException {
    int readable = fileMode & 0b100_100_100;
    int folderMode = 0b111_000_000 | readable | (readable >> 2);
    Files.setAttribute(path, "unix:mode", Files.isDirectory(path) ? folderMode : fileMode);
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private static String nameOf(Path entry) {
    return String.valueOf(entry.getFileName());
  }

  /// Releases the lock. The files stay.
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
