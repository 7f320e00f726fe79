package org.consulkv.base.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// Identifies a build of the product. `app/src/build/write-release` writes both parts in one line.
///
/// @param number the version of the Maven project, such as `0.1.0`, or `unknown`
/// @param commit the start of the Git commit that was built, or `unknown`
/// @see "docs/internals/adr/0052-the-version-is-1-22-100.md"
public record Release(String number, String commit) {
  public static final String PRODUCT = "consul-kv";

  private static final String UNKNOWN = "unknown";

  /// The launcher passes the line, which is quicker than searching the class path.
  private static final String PROPERTY = "consul.release";

  /// The jar of the embedded agent contains the line.
  private static final String RESOURCE = "META-INF/consul-kv/release";

  private static final Release CURRENT = parse(line());

  /// The build that is running.
  public static Release current() {
    return CURRENT;
  }

  /// Parses the number and the commit, separated by a space. Both are unknown for any other text.
  public static Release parse(String line) {
    String[] words = line.strip().split(" ", -1);
    return words.length == 2 ? new Release(words[0], words[1]) : new Release(UNKNOWN, UNKNOWN);
  }

  private static String line() {
    String given = System.getProperty(PROPERTY);
    if (given != null) {
      return given;
    }
    try (InputStream in = Release.class.getClassLoader().getResourceAsStream(RESOURCE)) {
      return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read " + RESOURCE, e);
    }
  }

  /// Such as `consul-kv 0.1.0 (commit 56db3d59)`.
  public String description() {
    return PRODUCT + " " + number + " (commit " + commit + ")";
  }
}
