package org.consulkv.directory;

import java.nio.file.FileSystems;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.consulkv.process.CommandError;

/// Selects the names that are neither read, written nor deleted, as files or as keys.
///
/// Threading: immutable.
public final class Exclusions {
  /// Starts the name of the directory in which new files are prepared.
  static final String STAGING = ".consul-sync-";

  private final boolean includeHidden;
  private final List<PathMatcher> patterns = new ArrayList<>();
  private final Set<String> shown = new HashSet<>();

  /// @param includeHidden whether to include names that start with a dot
  /// @param globs patterns for one part of a name, or for its first parts
  public Exclusions(boolean includeHidden, List<String> globs) {
    this.includeHidden = includeHidden;
    for (String glob : globs) {
      try {
        String trimmed = glob.replaceAll("^\\.?/|/$", "");
        patterns.add(FileSystems.getDefault().getPathMatcher("glob:" + trimmed));
      } catch (PatternSyntaxException e) {
        throw new CommandError("Error! Invalid pattern " + glob + ": " + e.getDescription());
      }
    }
  }

  /// Returns a copy that includes these names and their folders, even if they start with a dot.
  public Exclusions showing(Set<String> names) {
    var copy = new Exclusions(includeHidden, List.of());
    copy.patterns.addAll(patterns);
    names.forEach(name -> copy.shown.addAll(withFolders(name)));
    return copy;
  }

  /// Whether the name or one of its folders is excluded.
  public boolean contains(String name) {
    return isReserved(name)
        || (!includeHidden && !shown.contains(name) && parts(name).anyMatch(Exclusions::isHidden))
        || hasPatternFor(name);
  }

  /// Whether a pattern matches the name or one of its folders.
  public boolean hasPatternFor(String name) {
    return !patterns.isEmpty()
        && Stream.concat(parts(name), withFolders(name).stream()).anyMatch(this::matches);
  }

  /// The directory of Git contains credentials, and programs that Git runs.
  public static boolean isReserved(String name) {
    return parts(name).anyMatch(part -> part.equalsIgnoreCase(".git") || part.startsWith(STAGING));
  }

  private static boolean isHidden(String part) {
    return part.startsWith(".") && !part.equals(".") && !part.equals("..");
  }

  private static Stream<String> parts(String name) {
    return Arrays.stream(name.split("/", -1));
  }

  private static List<String> withFolders(String name) {
    List<String> names = new ArrayList<>(List.of(name));
    for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
      names.add(name.substring(0, end));
    }
    return names;
  }

  private boolean matches(String name) {
    try {
      return patterns.stream().anyMatch(pattern -> pattern.matches(Path.of(name)));
    } catch (InvalidPathException e) {
      return false; // A key that is no path matches no pattern for paths.
    }
  }
}
