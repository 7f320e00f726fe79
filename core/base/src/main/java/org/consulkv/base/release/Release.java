package org.consulkv.base.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/// Identifies a build of the product. `app/src/build/write-release` writes its parts in one line.
///
/// @param number the version of the Maven project, such as `1.0.0`, or `unknown`
/// @param commit the start of the Git commit that was built, or `unknown`
/// @param date when that commit was made, in RFC 3339; the start of 1970 if that is unknown
/// @see "docs/internals/adr/0052-the-version-is-1-22-100.md"
public record Release(String number, String commit, String date) {
  public static final String PRODUCT = "consul-kv";

  /// The message for a peer that [is too old][#isTooOld].
  public static final String REFUSAL_OF_OLD_RELEASE =
      "refusing an agent of consul-kv 2.2 or earlier; stop all agents of these releases, and start"
          + " the new release on the same data";

  private static final String UNKNOWN = "unknown";
  private static final String UNKNOWN_DATE = "1970-01-01T00:00:00Z";

  /// The launcher passes the line, which is quicker than searching the class path.
  private static final String PROPERTY = "consul.release";

  /// The jar of the embedded agent contains the line.
  private static final String RESOURCE = "META-INF/consul-kv/release";

  private static final Release CURRENT = parse(line());

  /// The build that is running.
  public static Release current() {
    return CURRENT;
  }

  /// Parses the number, the commit and an optional date, separated by spaces. All are unknown for
  /// any other text.
  public static Release parse(String line) {
    String[] words = line.strip().split(" ", -1);
    return switch (words.length) {
      case 2 -> new Release(words[0], words[1], UNKNOWN_DATE);
      case 3 -> new Release(words[0], words[1], words[2]);
      default -> new Release(UNKNOWN, UNKNOWN, UNKNOWN_DATE);
    };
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

  /// Whether it is 2.2 or earlier, which cannot run in one cluster with this release (ADR 0703).
  public boolean isTooOld() {
    return Stream.of("1.", "2.0.", "2.1.", "2.2.").anyMatch(number::startsWith);
  }

  /// Such as `consul-kv 1.0.0 (commit 56db3d59)`.
  public String description() {
    return PRODUCT + " " + number + " (commit " + commit + ")";
  }
}
