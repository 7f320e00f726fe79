package org.consulkv.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileTrees;
import org.consulkv.base.process.CommandMemory;
import org.consulkv.base.text.Quoting;
import org.consulkv.process.CommandError;
import org.jspecify.annotations.Nullable;

/// A directory whose files all change at one instant, with the layout of a Kubernetes volume.
///
/// ```
/// ..3fa2c07be1d4-8215/app.conf    one generation of the files
/// ..data -> ..3fa2c07be1d4-8215   replaced by one rename
/// app.conf -> ..data/app.conf     a link for each name at the top
/// ```
///
/// A program that reads several files while they may change resolves `..data` first. Entries that
/// this class did not create are left alone, except for files whose names a generation needs.
///
/// Threading: one thread at a time. A lock file keeps other processes out.
public final class AtomicDirectory implements AutoCloseable {

  /// Only the owner may read.
  public static final String PRIVATE = "0600";

  private static final String RESERVED = "..";
  private static final String DATA = "..data";
  private static final String TRASH = "..trash";
  private static final String COPY = ".copy";

  /// Larger generations are in memory only while they are new or current, as the caller's keys are.
  private static final long MAX_REMEMBERED_BYTES = CommandMemory.DATA_BYTES / 8;

  private static final Pattern GENERATION = Pattern.compile("\\.\\.([0-9a-f]+)-[0-9]+");

  /// A complete set of files, which never changes.
  ///
  /// @param path absolute
  public record Generation(String version, Path path) implements Comparable<Generation> {
    @Override
    public int compareTo(Generation other) {
      return OrderedKey.compare(this, other);
    }
  }

  private final Path root;
  private final int fileMode;
  private DirectoryLock lock;

  /// The files of generations, from which they return if somebody deletes them.
  private final Map<Generation, Map<String, byte[]>> contents = new HashMap<>();

  /// What readers should see; null before the first files.
  private @Nullable Generation shown;

  private AtomicDirectory(Path root, int fileMode, DirectoryLock lock) {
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
    DirectoryUpdate.createRoot(root, fileMode);
    var opened = new AtomicDirectory(root, fileMode, DirectoryLock.acquire(root));
    try {
      opened.adopt();
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    }
    return opened;
  }

  /// Continues with the generations of an earlier process, which may have ended in [#renew].
  private void adopt() throws IOException {
    for (Path entry : list(root)) {
      Path original = root.resolve(nameOf(entry).replace(COPY, ""));
      Matcher name = GENERATION.matcher(nameOf(original));
      if (name.matches()) {
        if (!Files.exists(original)) {
          DurableFiles.moveDirectory(entry, original);
        }
        remember(new Generation(name.group(1), original));
      }
    }
    shown = current().orElse(null);
  }

  private void remember(Generation generation) throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    long bytes = 0;
    for (String name : filesIn(generation.path())) {
      Path file = generation.path().resolve(name);
      bytes += Files.size(file);
      if (bytes > MAX_REMEMBERED_BYTES) {
        return;
      }
      files.put(name, Files.readAllBytes(file));
    }
    contents.put(generation, files);
  }

  /// Brings back the directory, and those of the current files that somebody has deleted.
  ///
  /// @return whether files were missing
  public boolean repair() throws IOException {
    relock();
    Generation generation = shown;
    if (generation == null || !contents.containsKey(generation)) {
      return false;
    }
    boolean isComplete =
        contents.get(generation).keySet().stream().map(root::resolve).allMatch(Files::exists);
    if (!isComplete) {
      activate(generation);
    }
    return !isComplete;
  }

  private void relock() throws IOException {
    if (!lock.isInPlace()) {
      DirectoryUpdate.createRoot(root, fileMode);
      DirectoryLock lost = lock;
      lock = DirectoryLock.acquire(root);
      lost.close();
    }
  }

  private void restore(Generation generation) throws IOException {
    Map<String, byte[]> missing = new HashMap<>(contents.getOrDefault(generation, Map.of()));
    missing.keySet().removeIf(name -> Files.exists(generation.path().resolve(name)));
    if (!missing.isEmpty()) {
      new DirectoryUpdate(generation.path(), missing, Set.of(), fileMode).apply();
    }
  }

  /// Returns the generation that readers see, which an earlier process may have written.
  public Optional<Generation> current() throws IOException {
    return currentIn(root);
  }

  /// As [#current], for any directory, and without its lock.
  public static Optional<Generation> currentIn(Path root) throws IOException {
    if (!Files.isSymbolicLink(root.resolve(DATA))) {
      return Optional.empty();
    }
    Matcher name = GENERATION.matcher(Files.readSymbolicLink(root.resolve(DATA)).toString());
    return name.matches() && Files.isDirectory(root.resolve(name.group()))
        ? Optional.of(new Generation(name.group(1), root.resolve(name.group())))
        : Optional.empty();
  }

  /// Writes a generation that readers do not see yet. First it deletes all others, except for the
  /// current one and those to keep. If this fails, readers notice nothing.
  ///
  /// @param version hexadecimal digits
  /// @throws CommandError if a name cannot be that of a file
  /// @throws IOException also if a directory with other files is in the way
  public Generation stage(String version, Map<String, byte[]> files, Set<Generation> keep)
      throws IOException {
    for (String name : files.keySet()) {
      requireFree(name);
    }
    for (String top : files.keySet().stream().map(AtomicDirectory::topOf).distinct().toList()) {
      requireReplaceable(top, files::containsKey);
    }
    relock();
    deleteAllBut(keep);
    boolean _ = repair();
    for (Generation kept : keep) {
      restore(kept);
    }
    Path path = Files.createTempDirectory(root, RESERVED + version + "-"); // private until complete
    try {
      new DirectoryUpdate(path, files, Set.of(), fileMode).apply();
      DirectoryUpdate.setMode(path, fileMode);
    } catch (IOException | RuntimeException e) {
      FileTrees.delete(path);
      throw e;
    }
    var generation = new Generation(version, path);
    contents.put(generation, files);
    return generation;
  }

  private void deleteAllBut(Set<Generation> keep) throws IOException {
    Set<Path> kept = new HashSet<>();
    Stream.concat(keep.stream(), Stream.ofNullable(shown)).forEach(it -> kept.add(it.path()));
    contents.keySet().removeIf(generation -> !kept.contains(generation.path()));
    for (Path entry : list(root)) {
      if (GENERATION.matcher(nameOf(entry).replace(COPY, "")).matches() && !kept.contains(entry)) {
        FileTrees.delete(entry);
      }
    }
    FileTrees.delete(root.resolve(TRASH));
  }

  /// A directory, such as a plain copy of the keys leaves, is taken over if no file gets lost.
  private void requireReplaceable(String top, Predicate<String> isReplaced) throws IOException {
    if (Files.isDirectory(root.resolve(top), LinkOption.NOFOLLOW_LINKS)) {
      for (String name : filesIn(root.resolve(top))) {
        if (!isReplaced.test(top + "/" + name)) {
          throw new IOException(
              Quoting.printable(root.resolve(top).resolve(name).toString())
                  + " has no key, so its directory cannot be replaced. Remove the file");
        }
      }
    }
  }

  private void requireFree(String name) {
    String top = topOf(name);
    String problem = RelativeNames.problem(name).map("it "::concat).orElse("");
    if (problem.isEmpty() && !isPath(name)) {
      problem = "the locale cannot encode it. Use one with UTF-8";
    } else if (problem.isEmpty() && top.startsWith(RESERVED)) {
      problem = "names that start with two dots are reserved";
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

  /// Shows a generation to readers. The one before it can be shown again, until the next [#stage].
  public void activate(Generation generation) throws IOException {
    Generation former = shown;
    link(generation);
    if (former != null && !former.equals(generation)) {
      retire(former);
    }
  }

  /// Shows new files to readers, and deletes all former ones.
  public void replace(String version, Map<String, byte[]> files) throws IOException {
    link(stage(version, files, Set.of()));
    deleteAllBut(Set.of());
  }

  /// A watch of inotify is on the file to which the links led when it was set. So that file must
  /// go, as in a Kubernetes volume, for the program to look again.
  private void retire(Generation former) throws IOException {
    Map<String, byte[]> files = contents.getOrDefault(former, Map.of());
    if (files.values().stream().mapToLong(value -> value.length).sum() > MAX_REMEMBERED_BYTES) {
      contents.remove(former);
    }
    if (Files.isDirectory(former.path())) {
      renew(former.path());
    }
  }

  /// Exchanges a tree for a copy of it. If the disk has no room for one, it only touches the files.
  private void renew(Path tree) throws IOException {
    Path copy = root.resolve(nameOf(tree) + COPY);
    List<Path> entries = FileTrees.deepestFirst(tree).reversed();
    try {
      FileTrees.delete(copy);
      for (Path entry : entries) {
        Path target = copy.resolve(tree.relativize(entry));
        Files.copy(entry, target, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
      }
      for (Path entry : FileTrees.deepestFirst(copy)) {
        DurableFiles.syncDirectory(entry); // also syncs a file, and needs no right to write it
      }
    } catch (IOException _) {
      FileTrees.delete(copy);
      for (Path entry : entries) {
        Files.setLastModifiedTime(entry, Files.getLastModifiedTime(entry));
      }
      return;
    }
    discard(tree, () -> DurableFiles.moveDirectory(copy, tree));
  }

  /// A change of the directory.
  private interface Step {
    void run() throws IOException;
  }

  /// Deletes a tree, whose name is free only until the step has put something in its place.
  private void discard(Path tree, Step replacement) throws IOException {
    Path trash = root.resolve(TRASH);
    FileTrees.delete(trash);
    DurableFiles.moveDirectory(tree, trash);
    try {
      replacement.run();
    } catch (IOException e) {
      if (!Files.exists(tree, LinkOption.NOFOLLOW_LINKS)) {
        DurableFiles.moveDirectory(trash, tree);
      }
      throw e;
    }
    FileTrees.delete(trash);
  }

  /// The links of new names come first, and lead nowhere until the switch, so that no new file
  /// refers to one that is missing.
  private void link(Generation generation) throws IOException {
    relock();
    restore(generation);
    List<String> names = list(generation.path()).stream().map(AtomicDirectory::nameOf).toList();
    for (String name : names) {
      requireReplaceable(name, file -> Files.exists(generation.path().resolve(file)));
    }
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
    shown = generation;
    for (String name : names) {
      if (Files.isDirectory(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
        discard(root.resolve(name), () -> replaceByLink(name, Path.of(DATA, name)));
      } else if (!isOwnLink(root.resolve(name))) {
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

  private static String topOf(String name) {
    return name.split("/", -1)[0];
  }

  /// The relative names of all but the folders.
  private static List<String> filesIn(Path tree) throws IOException {
    return FileTrees.deepestFirst(tree).stream()
        .filter(entry -> !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
        .map(file -> tree.relativize(file).toString())
        .toList();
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
