package org.consulkv.cli.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.consulkv.base.text.Quoting.printable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.consulkv.cli.command.CommandError;

/// Reads the files of a directory and its subdirectories, and nothing outside of it.
///
/// Threading: confined to one thread.
public final class DirectoryReader {
  private final Path root;
  private final Exclusions exclusions;
  private final boolean followLinks;
  private final boolean expand;
  private final Contents contents = new Contents();
  private final Set<String> excludedStems = new HashSet<>();

  /// A directory that is copied to keys.
  ///
  /// @param values by their relative names
  /// @param excludedStems the keys or folders that excluded files would have been expanded to
  public record Source(SortedMap<String, byte[]> values, Set<String> excludedStems) {
    /// Whether a key may come from an excluded file.
    public boolean isOfExcludedFile(String name) {
      for (int end = name.length(); end > 0; end = name.lastIndexOf('/', end - 1)) {
        if (excludedStems.contains(name.substring(0, end))) {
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

  /// Reads a directory that is copied to keys. Follows links to its own, not excluded files.
  ///
  /// @param expand whether JSON, YAML and properties files become one value per scalar
  /// @throws CommandError if a file is malformed or cannot be a key
  public static Source source(Path root, Exclusions exclusions, boolean expand) throws IOException {
    var reader = new DirectoryReader(root, exclusions, true, expand);
    reader.read(root, "");
    return new Source(reader.contents.values(), reader.excludedStems);
  }

  /// Reads a directory that keys are copied to. It need not exist, and must not contain links.
  public static SortedMap<String, byte[]> target(Path root, Exclusions exclusions)
      throws IOException {
    var reader = new DirectoryReader(root, exclusions, false, false);
    if (!Files.notExists(root)) {
      reader.read(root, "");
    }
    return reader.contents.values();
  }

  private void read(Path directory, String folder) throws IOException {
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
      if (Files.isDirectory(file, NOFOLLOW_LINKS)) {
        read(file, name + "/");
      } else {
        requireOwnFile(file);
        contents.add(name, file, expand);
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

  private void requireOwnFile(Path file) throws IOException {
    if (Files.isSymbolicLink(file)) {
      if (!followLinks) {
        throw refused(file, "is a symbolic link");
      }
      Path target = file.toRealPath();
      Path realRoot = root.toRealPath();
      if (!target.startsWith(realRoot)) {
        throw refused(file, "the link leads outside the directory");
      }
      String name = ownName(realRoot, target);
      if (exclusions.contains(name)) {
        throw refused(file, "the link leads to " + printable(name) + ", which is excluded");
      }
    }
    if (!Files.isRegularFile(file)) {
      throw refused(file, "is neither a regular file nor a link to one");
    }
  }

  /// The relative name of a file, without the hidden folders that hold the volumes of Kubernetes.
  private static String ownName(Path realRoot, Path realFile) throws IOException {
    var name = new StringJoiner("/");
    Path path = realRoot;
    for (Path part : realRoot.relativize(realFile)) {
      Path data = path.resolve("..data");
      path = path.resolve(part);
      boolean holdsVolume =
          part.toString().startsWith("..")
              && Files.isDirectory(data)
              && Files.isSameFile(data, path);
      if (!holdsVolume) {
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
