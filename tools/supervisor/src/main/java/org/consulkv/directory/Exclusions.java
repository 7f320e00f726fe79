package org.consulkv.directory;

import java.nio.file.FileSystems;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;
import org.consulkv.process.CommandError;

/// Selects the names that are neither read, written nor deleted, as files or as keys.
///
/// Threading: immutable.
public final class Exclusions {
  /// Starts the name of the directory in which new files are prepared.
  static final String STAGING = ".consul-sync-";

  private final boolean includeHidden;
  private final List<PathMatcher> patterns = new ArrayList<>();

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

  /// Whether the name or one of its folders is excluded.
  public boolean contains(String name) {
    int end = -1;
    for (String part : name.split("/", -1)) {
      end += 1 + part.length();
      boolean hidden = part.startsWith(".") && !part.equals(".") && !part.equals("..");
      if (isReserved(part)
          || (hidden && !includeHidden)
          || matches(part)
          || matches(name.substring(0, end))) {
        return true;
      }
    }
    return false;
  }

  /// The directory of Git contains credentials, and programs that Git runs.
  private static boolean isReserved(String part) {
    return part.equalsIgnoreCase(".git") || part.startsWith(STAGING);
  }

  private boolean matches(String name) {
    try {
      return patterns.stream().anyMatch(pattern -> pattern.matches(Path.of(name)));
    } catch (InvalidPathException e) {
      return false; // A key that is no path matches no pattern for paths.
    }
  }
}
