package org.consulkv.cli.directory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.net.Ascii;

/// Finds the conditions under which Spring Boot uses the documents of one file.
///
/// Threading: confined to one thread.
final class SpringProfiles {
  // Spring ignores case, dashes and underscores in names.
  private static final String PROFILE = ".spring.config.activate.onprofile";
  private static final String OLD_PROFILE = ".spring.profiles";
  private static final String PLATFORM = ".spring.config.activate.oncloudplatform";
  private static final List<String> CONDITIONS = List.of(PROFILE, OLD_PROFILE, PLATFORM);
  private static final Pattern IGNORED = Pattern.compile("[-_]|\\[[0-9]+]$");
  private static final int MAX_NAME_CHARS = 64;

  /// Aliases can make the work far greater than the file.
  private long work;

  /// Returns a name for each alternative under which the document applies; none if it always does.
  List<String> of(Node document) {
    Map<String, List<String>> found = new HashMap<>();
    collect("", document, found);
    List<String> profiles = new ArrayList<>(found.getOrDefault(PROFILE, List.of()));
    List<String> old = found.getOrDefault(OLD_PROFILE, List.of());
    // In the older form, "a,!b" means a and not b.
    boolean excludes = old.stream().anyMatch(name -> name.startsWith("!"));
    profiles.addAll(excludes ? List.of(String.join(",", old)) : old);
    List<String> platforms = found.getOrDefault(PLATFORM, List.of());
    String platform = platforms.isEmpty() ? "" : "@" + String.join(",", platforms);
    if (profiles.isEmpty()) {
      return platform.isEmpty() ? List.of() : List.of(platform);
    }
    List<String> names =
        profiles.stream().flatMap(SpringProfiles::alternatives).distinct().toList();
    charge(document, (long) names.size() * platform.length());
    return names.stream().map(name -> name + platform).toList();
  }

  private static Stream<String> alternatives(String expression) {
    return expression.matches("[^(&,]*")
        ? Stream.of(expression.split("\\|", -1))
        : Stream.of(expression);
  }

  private void collect(String path, Node node, Map<String, List<String>> found) {
    if (node instanceof Node.Branch mapping && !mapping.isList()) {
      charge(node, mapping.children().size());
      mapping
          .children()
          .forEach((name, child) -> {
            if (name.length() <= MAX_NAME_CHARS) {
              String longer = path + "." + Ascii.lower(IGNORED.matcher(name).replaceAll(""));
              if (CONDITIONS.stream().anyMatch(condition -> condition.startsWith(longer))) {
                collect(longer, child, found);
              }
            }
          });
    } else if (CONDITIONS.contains(path)) {
      Collection<Node> values =
          node instanceof Node.Branch list ? list.children().values() : List.of(node);
      for (Node value : values) {
        String text = value instanceof Node.Scalar scalar ? scalar.text() : "";
        charge(value, 1L + text.length());
        Stream.of(text.replaceAll("\\s", "").split(",", -1))
            .filter(name -> !name.isEmpty())
            .forEach(found.computeIfAbsent(path, _ -> new ArrayList<>())::add);
      }
    }
  }

  private void charge(Node node, long amount) {
    work += amount;
    if (work > Contents.MAX_ENTRIES) {
      throw new MalformedFile(node.line(), Contents.TOO_MANY);
    }
  }
}
