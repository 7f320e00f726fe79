package org.consulkv.cli.directory;

import static org.consulkv.base.text.Quoting.printable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.consulkv.directory.Exclusions;
import org.consulkv.process.CommandError;

/// Reads the files of a directory and its subdirectories, and nothing outside of it.
///
/// Threading: confined to one thread.
public final class DirectoryReader {
  /// Links to directories that contain such links multiply the work without any cycle.
  private static final int MAX_LINKED_FILES = 100_000;

  private static final String VOLUME_LINK = "..data";

  private final Path root;
  private final Exclusions exclusions;
  private final boolean followLinks;
  private final boolean expand;
  private final Contents contents = new Contents();
  private final Set<String> excludedStems = new HashSet<>();

  /// The real paths of the directories that are being read.
  private final Set<Path> open = new HashSet<>();

  /// Where the root, and each path through a link, led before it was read.
  private final Map<Path, Path> targets = new LinkedHashMap<>();

  private int linkedFiles;

  /// A directory that is copied to keys.
  ///
  /// @param values by their relative names
  /// @param excludedStems the keys or folders that excluded files would have been expanded to
  public record Source(
      SortedMap<String, byte[]> values, Set<String> excludedStems, List<String> warnings) {
    /// Whether a key may come from an excluded file.
    public boolean isOfExcludedFile(String name) {
      for (int end = name.length(); end > 0; end--) {
        boolean endsStem =
            end == name.length()
                || name.charAt(end) == '/'
                || name.charAt(end) == Documents.PROFILE_SEPARATOR;
        if (endsStem && excludedStems.contains(name.substring(0, end))) {
          return true;
        }
      }
      return false;
    }
  }

  private DirectoryReader(Path root, Exclusions exclusions, boolean followLinks, boolean expand) {
    this.root = root;
    this.exclusions = exclusions;
    this.followLinks = followLinks;
    this.expand = expand;
  }

  /// Reads a directory that is copied to keys. Follows links to what it contains and does not
  /// exclude.
  ///
  /// @param expand whether JSON, YAML and properties files become one value per scalar
  /// @throws CommandError if a file is malformed or cannot be a key
  public static Source source(Path root, Exclusions exclusions, boolean expand) throws IOException {
    Path real = root.toRealPath();
    Path pinned = real.equals(root.toAbsolutePath().normalize()) ? root : real;
    var reader = new DirectoryReader(pinned, exclusions, true, expand);
    reader.targets.put(root, real);
    reader.read(pinned, "", false);
    reader.requireSameTargets();
    return new Source(reader.contents.values(), reader.excludedStems, reader.contents.warnings());
  }

  /// Reads a directory that keys are copied to. It need not exist, and must not contain links.
  public static SortedMap<String, byte[]> target(Path root, Exclusions exclusions)
      throws IOException {
    var reader = new DirectoryReader(root, exclusions, false, false);
    if (!Files.notExists(root)) {
      reader.read(root, "", false);
    }
    return reader.contents.values();
  }

  /// @param linked whether a link has led to this directory, or to one above it
  private void read(Path directory, String folder, boolean linked) throws IOException {
    Path real = directory.toRealPath();
    if (!open.add(real)) {
      throw refused(directory, "the links form a cycle");
    }
    for (Path file : list(directory)) {
      String name = folder + file.getFileName();
      if (exclusions.contains(name)) {
        if (expand && Format.of(name).isPresent()) {
          excludedStems.add(Format.stem(name));
        }
        continue;
      }
      if (!directory.resolve(file.getFileName().toString()).equals(file)) {
        throw refused(file, "the name is not in UTF-8");
      }
      if (linked && ++linkedFiles > MAX_LINKED_FILES) {
        throw refused(directory, "links lead to more than " + MAX_LINKED_FILES + " files");
      }
      boolean throughLink = linked || Files.isSymbolicLink(file);
      if (throughLink) {
        requireOwnTarget(file);
      }
      if (Files.isRegularFile(file)) {
        contents.add(name, file, expand);
      } else if (!Files.isDirectory(file)) {
        throw refused(file, "is neither a regular file nor a directory");
      } else if (!repeatsVolume(file, folder)) {
        read(file, name + "/", throughLink);
      }
    }
    open.remove(real);
  }

  /// After git-sync or Kubernetes has switched a link, it deletes the former files. So what was
  /// read may be a mix of two versions, or a part of one.
  private void requireSameTargets() throws IOException {
    for (Map.Entry<Path, Path> link : targets.entrySet()) {
      if (!link.getKey().toRealPath().equals(link.getValue())) {
        throw new CommandError(
            "Error! A link to "
                + printable(link.getKey().toString())
                + " has been switched while it was read. Nothing was written; try again.");
      }
    }
  }

  /// Sorted, so that the first error is always the same.
  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    } catch (UncheckedIOException e) {
      throw new IOException(directory + ": " + e.getMessage(), e);
    }
  }

  private void requireOwnTarget(Path file) throws IOException {
    if (!followLinks) {
      throw refused(file, "is a symbolic link");
    }
    if (!Files.exists(file)) {
      throw refused(file, "the link leads to no file");
    }
    Path target = file.toRealPath();
    targets.put(file, target);
    Path realRoot = root.toRealPath();
    if (!target.startsWith(realRoot)) {
      throw refused(file, "the link leads outside the directory");
    }
    String name = ownName(realRoot, target);
    if (exclusions.contains(name)) {
      throw refused(file, "the link leads to " + printable(name) + ", which is excluded");
    }
  }

  /// With `-hidden`, the files of a volume of Kubernetes would be read three times.
  private boolean repeatsVolume(Path directory, String folder) throws IOException {
    return holdsVolume(directory)
        && Files.isSymbolicLink(directory.resolveSibling(VOLUME_LINK))
        && !exclusions.contains(folder + VOLUME_LINK);
  }

  private static boolean holdsVolume(Path path) throws IOException {
    Path data = path.resolveSibling(VOLUME_LINK);
    return String.valueOf(path.getFileName()).startsWith("..")
        && Files.isDirectory(data)
        && Files.isSameFile(data, path);
  }

  /// The relative name of a file, without the hidden folders that hold the volumes of Kubernetes.
  private static String ownName(Path realRoot, Path realFile) throws IOException {
    var name = new StringJoiner("/");
    Path path = realRoot;
    for (Path part : realRoot.relativize(realFile)) {
      path = path.resolve(part);
      if (!holdsVolume(path)) {
        name.add(part.toString());
      }
    }
    return name.toString();
  }

  private static CommandError refused(Path file, String reason) {
    return new CommandError(
        "Error! " + printable(file.toString()) + ": " + reason + "; -exclude skips it");
  }
}
